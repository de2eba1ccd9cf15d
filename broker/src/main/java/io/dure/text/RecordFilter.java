package io.dure.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Selects records by key, headers, JSON fields and words. A record matches if it meets all
 * conditions. The command line and the console share this class, so that they find the same
 * records. Immutable.
 */
public final class RecordFilter {
  /** The maximum number of headers, fields and words in total. Each costs a pass over a record. */
  public static final int MAX_CONDITIONS = 32;

  /** A record header. */
  public record Header(String name, byte @Nullable [] value) {}

  private record HeaderCondition(String name, Optional<byte[]> value) {
    boolean matches(Header header) {
      return name.equals(header.name())
          && (value.isEmpty() || Arrays.equals(value.get(), header.value()));
    }
  }

  private final Optional<byte[]> key;
  private final List<HeaderCondition> headers = new ArrayList<>();
  private final List<JsonField> fields = new ArrayList<>();
  private final List<Word> words = new ArrayList<>();

  /**
   * Creates a filter from the user's input.
   *
   * @param key the exact key
   * @param headers each {@code NAME=VALUE}, or {@code NAME} for a header with any value
   * @param fields each {@code PATH=VALUE}; see {@link JsonField}
   * @param text words separated by white space. Each must occur in the key, the value or a header;
   *     the case of ASCII letters is ignored
   * @throws IllegalArgumentException with a message for the user if a condition is malformed
   */
  public RecordFilter(
      Optional<String> key, List<String> headers, List<String> fields, String text) {
    List<String> distinctWords =
        Arrays.stream(text.split("\\s+")).filter(word -> !word.isEmpty()).distinct().toList();
    if (headers.size() + fields.size() + distinctWords.size() > MAX_CONDITIONS) {
      throw new IllegalArgumentException(
          "a filter can have at most " + MAX_CONDITIONS + " headers, fields and words");
    }
    this.key = key.map(exact -> exact.getBytes(UTF_8));
    headers.forEach(header -> this.headers.add(parseHeader(header)));
    fields.forEach(field -> this.fields.add(JsonField.parse(field)));
    distinctWords.forEach(word -> words.add(new Word(word)));
  }

  private static HeaderCondition parseHeader(String text) {
    int equals = text.indexOf('=');
    return equals < 0
        ? new HeaderCondition(text, Optional.empty())
        : new HeaderCondition(
            text.substring(0, equals), Optional.of(text.substring(equals + 1).getBytes(UTF_8)));
  }

  /** Returns whether the filter has no conditions and therefore matches every record. */
  public boolean isEmpty() {
    return key.isEmpty() && headers.isEmpty() && fields.isEmpty() && words.isEmpty();
  }

  /** Returns whether the record matches. For a record with a schema, pass the decoded text. */
  public boolean matches(
      byte @Nullable [] recordKey, byte @Nullable [] value, List<Header> recordHeaders) {
    if (key.isPresent() && !Arrays.equals(key.get(), recordKey)) {
      return false;
    }
    for (HeaderCondition header : headers) {
      if (recordHeaders.stream().noneMatch(header::matches)) {
        return false;
      }
    }
    for (Word word : words) {
      if (!word.occursIn(value)
          && !word.occursIn(recordKey)
          && recordHeaders.stream().noneMatch(word::occursIn)) {
        return false;
      }
    }
    for (JsonField field : fields) {
      if (value == null || !field.matches(value)) {
        return false;
      }
    }
    return true;
  }

  /** A word that is searched for in linear time, with the Knuth-Morris-Pratt algorithm. */
  private static final class Word {
    private final byte[] bytes;

    /** For each prefix, the length of its longest proper prefix that is also its suffix. */
    private final int[] borders;

    Word(String word) {
      bytes = word.getBytes(UTF_8);
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = lowerCase(bytes[i]);
      }
      borders = new int[bytes.length];
      for (int i = 1; i < bytes.length; i++) {
        borders[i] = advance(borders[i - 1], bytes[i]);
      }
    }

    boolean occursIn(Header header) {
      return occursIn(header.value()) || occursIn(header.name().getBytes(UTF_8));
    }

    boolean occursIn(byte @Nullable [] text) {
      if (text == null) {
        return false;
      }
      int matched = 0;
      for (byte next : text) {
        matched = advance(matched, lowerCase(next));
        if (matched == bytes.length) {
          return true;
        }
      }
      return false;
    }

    private int advance(int matched, byte next) {
      int length = matched;
      while (length > 0 && bytes[length] != next) {
        length = borders[length - 1];
      }
      return bytes[length] == next ? length + 1 : 0;
    }

    private static byte lowerCase(byte b) {
      return b >= 'A' && b <= 'Z' ? (byte) (b + ('a' - 'A')) : b;
    }
  }
}
