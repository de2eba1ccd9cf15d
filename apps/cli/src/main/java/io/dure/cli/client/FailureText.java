package io.dure.cli.client;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.terminal.CommandException;
import io.dure.text.PrintableText;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;

/** Converts a command failure into an error message. */
public final class FailureText {
  /** How Kafka's consumer reports CORRUPT_MESSAGE. The offset and the partition follow. */
  private static final String CORRUPT_FETCH = "Encountered corrupt message when fetching";

  private FailureText() {}

  /** Returns a human-readable description of a failure, with a hint if one is known. */
  public static String of(Throwable failure, Supplier<RequiredAccess> access) {
    Throwable cause = failure;
    while (isWrapper(cause) && cause.getCause() != null) {
      cause = cause.getCause();
    }
    String message = message(cause);
    if (cause instanceof CommandException) {
      return message;
    }
    message = PrintableText.escape(message);
    if (cause instanceof LeaderNotAvailableException) {
      // A broker without a majority returns this error for a topic that it does not know.
      return access.get().cluster().connection().lostMajority().orElse(message);
    }
    if (cause instanceof TimeoutException) {
      RequiredAccess used = access.get();
      Optional<String> reason =
          used.cluster()
              .connection()
              .lostMajority()
              .or(() -> RestoringTopics.explain(used.cluster(), used.topics()))
              .or(() -> used.cluster().connection().missingLeaders(used.topics()));
      if (reason.isPresent()) {
        return reason.get();
      }
      return message
          + System.lineSeparator()
          + "The brokers did not respond in time. Run "
          + DURE
          + " doctor to find the cause, or increase --timeout. A cluster is unavailable while a"
          + " majority of its brokers is offline, and after an unclean shutdown a bare majority"
          + " waits for up to unclean.restart.wait.ms. Writes also time out while disks are full,"
          + " or while fewer replicas are online than the topic's min.insync.replicas.";
    }
    if (cause instanceof NotEnoughReplicasException) {
      RequiredAccess used = access.get();
      return RestoringTopics.explain(used.cluster(), used.topics()).orElse(message);
    }
    if (message.startsWith(CORRUPT_FETCH)) {
      return ("%s%nThe records there are corrupt on the broker's disk, and no other replica has"
              + " provided them. %s doctor shows their offsets and the remedy.")
          .formatted(message, DURE);
    }
    for (String limit : List.of("max.request.size", "buffer.memory")) {
      if (cause instanceof RecordTooLargeException && message.contains(limit)) {
        return ("%s%nTo raise this limit of the client, add %s=BYTES to the --command-config file,"
                + " or to -X of produce.")
            .formatted(message, limit);
      }
    }
    Optional<String> advice = SecurityAdvice.of(cause, access);
    if (advice.isPresent()) {
      // Kafka prefixes the reason with a dump of the whole request.
      return message.replaceFirst("^Request Request\\(.*\\) needs", "the request needs")
          + System.lineSeparator()
          + advice.get();
    }
    return message;
  }

  /** Returns the message of an exception without Java class names or type names. */
  public static String message(Throwable failure) {
    String message = failure.getMessage();
    if (message == null) {
      return kind(failure);
    }
    return switch (failure) {
      case CommandException _ -> message;
      case NoSuchFileException _ -> message + ": no such file or directory";
      case AccessDeniedException _ -> message + ": permission denied";
      case FileSystemException e when e.getReason() == null -> message + ": " + kind(e);
      default ->
          message
              .replaceAll("CoordinatorKey\\(idValue='?(.*?)'?, type=\\w+\\)", "$1")
              .replaceFirst("Not a number of type (SHORT|INT|LONG)$", "Expected an integer")
              .replaceFirst("Not a number of type DOUBLE$", "Expected a number");
    };
  }

  /** Converts a class name such as {@code FileAlreadyExistsException} to lowercase words. */
  private static String kind(Throwable failure) {
    return failure
        .getClass()
        .getSimpleName()
        .replaceFirst("(?<=.)Exception$", "")
        .replaceAll("(?<=[a-z])(?=[A-Z])", " ")
        .toLowerCase(Locale.ROOT);
  }

  /**
   * Returns whether the exception only wraps its cause. Kafka's clients wrap every constructor
   * failure in a plain KafkaException.
   */
  private static boolean isWrapper(Throwable failure) {
    return failure instanceof ExecutionException
        || (failure.getClass() == KafkaException.class
            && String.valueOf(failure.getMessage()).matches("Failed to (create new|construct) .*"));
  }
}
