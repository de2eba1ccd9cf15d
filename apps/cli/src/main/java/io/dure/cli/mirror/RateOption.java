package io.dure.cli.mirror;

import io.dure.text.Units;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The option that limits the rate at which a mirror copies. */
final class RateOption {
  @Option(
      names = "--rate-limit",
      paramLabel = "SIZE",
      converter = PerSecond.class,
      description =
          "Bytes per second that each broker may fetch from the source, such as 20MB (100MB for a"
              + " new mirror).")
  Optional<Long> bytesPerSecond = Optional.empty();

  /** Converts a size, which may be followed by {@code /s}. */
  static final class PerSecond implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      long bytes;
      try {
        bytes = Units.parseBytes(text.replaceFirst("/s$", ""));
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(String.valueOf(e.getMessage()));
      }
      if (bytes == 0) {
        throw new TypeConversionException(
            "the limit must be positive; pause the mirror to stop it");
      }
      return bytes;
    }
  }
}
