package io.dure.cli.terminal;

import io.dure.text.Units;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts the value of an option to milliseconds. It is a number, or a duration with a unit. */
public final class Milliseconds implements ITypeConverter<Integer> {
  @Override
  public Integer convert(String text) {
    try {
      return Math.toIntExact(
          text.matches("[+-]?\\d{1,18}") ? Long.parseLong(text) : Units.parseDurationMs(text));
    } catch (ArithmeticException e) {
      throw new TypeConversionException("'" + text + "' is too large");
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(String.valueOf(e.getMessage()));
    }
  }
}
