package io.dure.base;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;

/** Compares JSON documents. */
public final class JsonAssertions {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private JsonAssertions() {}

  /**
   * Asserts the same names, nulls, values and number types, in any order of members.
   *
   * @param expected JSON with single quotes
   */
  public static void assertJson(String actual, String expected) {
    try {
      assertThat(MAPPER.readTree(actual).equals(MAPPER.readTree(expected.replace('\'', '"'))))
          .as("%s%nis not%n%s", actual, expected)
          .isTrue();
    } catch (JsonProcessingException e) {
      throw new AssertionError(actual, e);
    }
  }
}
