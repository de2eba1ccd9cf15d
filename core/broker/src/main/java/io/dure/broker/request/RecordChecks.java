package io.dure.broker.request;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks records against the schemas and the rule of their topic. The schema registry provides the
 * implementation. Thread-safe.
 */
public final class RecordChecks {
  /** The checks, which need the registry. */
  public interface Provider {
    /** Begins the check of a batch that has just arrived. */
    BatchCheck begin(String topic, RecordPolicy policy, int partition);

    /**
     * Passes the reason why a topic cannot have this rule, if any, to {@code done} on any thread.
     *
     * @param withSchemas whether the rule's fields are checked, which reveals those of the schemas
     */
    void checkRule(String topic, String rule, boolean withSchemas, Consumer<Optional<String>> done);
  }

  /** The check of one batch. Used by one thread at a time. */
  public interface BatchCheck {
    /**
     * Checks a well-formed batch without blocking.
     *
     * @param recordBytes the size of its records after decompression
     */
    Result run(ByteBuffer batch, long recordBytes);

    /**
     * Loads what an {@link Incomplete} run has lacked, and then runs {@code then} on any thread.
     */
    void load(Runnable then);
  }

  /** The result of one run. */
  public sealed interface Result {}

  /** The registry must be asked first. */
  public record Incomplete() implements Result {}

  /** The batch can be neither accepted nor rejected until the registry responds. */
  public record Unavailable(String reason) implements Result {}

  /**
   * @param invalid the number of invalid records
   * @param reason why the first of them is invalid, without quoting it
   * @param rejected the first records that the topic rejects; empty if it accepts the batch
   * @param steps the work that the check has taken, in tenths of a microsecond
   */
  public record Checked(int invalid, String reason, List<RecordError> rejected, long steps)
      implements Result {
    public static final Checked VALID = new Checked(0, "", List.of(), 0);
  }

  private @Nullable Provider provider;

  /** Must be called before the broker serves clients. */
  public void install(Provider checks) {
    provider = checks;
  }

  public Provider provider() {
    return Objects.requireNonNull(provider, "the broker has no schema registry");
  }
}
