package io.dure.config;

import static io.dure.config.Setting.Trait.DESCRIBED_IF_SET;
import static io.dure.config.Setting.Trait.RUNTIME_ONLY;
import static io.dure.config.ValueType.int32;
import static io.dure.config.ValueType.int64;

/**
 * The dynamic settings that tune components of Kafka which Dure does not have. They are stored with
 * a warning, so that scripts for Kafka succeed. The defaults are Kafka's.
 */
public final class TuningKeys {
  public static final Section KEYS = new Section("Kafka's tuning settings");

  private static final ValueType<Double> NUMBER =
      new ValueType<>(ValueType.Code.DOUBLE, "a number", TuningKeys::number);

  static {
    declare("background.threads", int32(1), 10);
    declare("follower.fetch.last.tiered.offset.enable", ValueType.BOOLEAN, false);
    declare("group.coordinator.cached.buffer.max.bytes", int32(1), 1_048_588);
    declare("log.cleaner.dedupe.buffer.size", int64(1), 128 << 20);
    declare("log.cleaner.io.buffer.load.factor", NUMBER, 0.9);
    declare("log.cleaner.io.buffer.size", int32(0), 512 << 10);
    declare("log.cleaner.io.max.bytes.per.second", NUMBER, Double.MAX_VALUE);
    declare("log.cleaner.threads", int32(1), 1);
    declare("num.io.threads", int32(1), 8);
    declare("num.recovery.threads.per.data.dir", int32(1), 2);
    declare("num.replica.fetchers", int32(1), 1);
    declare("remote.fetch.max.wait.ms", int32(1), 500);
    declare("remote.list.offsets.request.timeout.ms", int64(1), 30_000);
    declare("remote.log.index.file.cache.total.size.bytes", int64(1), 1 << 30);
    declare("remote.log.manager.copier.thread.pool.size", int32(1), 10);
    declare("remote.log.manager.expiration.thread.pool.size", int32(1), 10);
    declare("remote.log.manager.follower.thread.pool.size", int32(1), 2);
    declare("remote.log.reader.threads", int32(1), 10);
    declare("share.coordinator.cached.buffer.max.bytes", int32(1), 1_048_588);
  }

  private TuningKeys() {}

  private static <T> void declare(String key, ValueType<T> type, Object defaultValue) {
    KEYS.broker(key, type, defaultValue)
        .with(RUNTIME_ONLY, DESCRIBED_IF_SET)
        .withoutEffect("Dure does not have this component of Kafka");
  }

  private static double number(String text) throws InvalidValue {
    try {
      return Double.parseDouble(text);
    } catch (NumberFormatException e) {
      throw new InvalidValue("Not a number of type DOUBLE");
    }
  }
}
