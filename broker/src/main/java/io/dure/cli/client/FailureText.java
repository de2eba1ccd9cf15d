package io.dure.cli.client;

import static io.dure.base.ProgramName.DURE;

import io.dure.base.PrintableText;
import io.dure.cli.terminal.CommandException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;

/** Turns the failure of a command into its error message. */
public final class FailureText {
  private FailureText() {}

  /** Describes a failure for people, and says what to do if that is known. */
  public static String of(Throwable failure, Supplier<RequiredAccess> access) {
    Throwable cause = failure;
    while (isWrapper(cause) && cause.getCause() != null) {
      cause = cause.getCause();
    }
    String message =
        cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
    if (cause instanceof CommandException) {
      return message;
    }
    message = PrintableText.escape(message);
    if (cause instanceof TimeoutException) {
      return message
          + System.lineSeparator()
          + "The brokers did not answer in time. "
          + DURE
          + " doctor tells why: a cluster without a"
          + " majority of its nodes decides nothing, for one, and after an unclean stop a bare"
          + " majority waits up to unclean.restart.wait.ms. Or give --timeout more milliseconds.";
    }
    Optional<String> advice = SecurityAdvice.of(cause, access);
    if (advice.isPresent()) {
      // Kafka puts its own words for the whole request before this reason.
      return message.replaceFirst("^Request Request\\(.*\\) needs", "the request needs")
          + System.lineSeparator()
          + advice.get();
    }
    return message + " (" + cause.getClass().getSimpleName() + ")";
  }

  /** Kafka's clients report every failure of their constructors as a plain KafkaException. */
  private static boolean isWrapper(Throwable failure) {
    return failure instanceof ExecutionException
        || (failure.getClass() == KafkaException.class
            && String.valueOf(failure.getMessage()).matches("Failed to (create new|construct) .*"));
  }
}
