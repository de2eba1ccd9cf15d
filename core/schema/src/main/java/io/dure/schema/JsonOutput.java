package io.dure.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonStreamContext;
import io.dure.schema.budget.WorkBudget;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The JSON text of one record. Its size is limited, because a few bytes can declare billions of
 * empty elements, and it is charged to the current {@link WorkBudget}.
 */
final class JsonOutput {
  static final JsonFactory FACTORY = new JsonFactory();

  private static final int MAX_CHARS = 8 << 20;

  /** The limit also depends on the size of the record, so that small records take little time. */
  private static final int BASE_CHARS = 256 << 10;

  private static final int CHARS_PER_BYTE = 100;

  /** The growing buffer, the string and its encoded form. */
  private static final int HEAP_PER_CHAR = 8;

  private static final int HEAP_PER_NOTE = 100;

  /** What the JSON omits about the value at a position, which consists of names and indexes. */
  sealed interface Note {}

  /** The value has this type of an Avro union. */
  record Branch(List<Object> position, Object type) implements Note {}

  /** The value or name is shown as this text, which would be encoded as another value. */
  record Inexact(List<Object> position, String shown) implements Note {}

  /** Thrown from within the generator. */
  static final class TooLong extends IOException {
    private static final long serialVersionUID = 1L;

    private TooLong(long maxChars) {
      super("the decoded text exceeds " + maxChars + " characters");
    }
  }

  final WorkBudget budget = WorkBudget.current();

  private final StringBuilder text = new StringBuilder();
  private final JsonGenerator generator;
  private final boolean discards;
  private final long maxChars;
  private final boolean takesNotes;
  private final List<Note> notes = new ArrayList<>();
  private final Map<String, String> types = new LinkedHashMap<>();

  private boolean mayHaveSurrogates;

  private final class Text extends Writer {
    @Override
    public void write(char[] chars, int from, int length) throws TooLong {
      if (text.length() + length > maxChars) {
        throw new TooLong(maxChars);
      }
      budget.allocate((long) HEAP_PER_CHAR * length);
      text.append(chars, from, length);
      int bits = 0;
      for (int i = from; i < from + length; i++) {
        bits |= chars[i];
      }
      mayHaveSurrogates |= bits >= Character.MIN_SURROGATE;
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }

  /**
   * Creates an empty text.
   *
   * @param takesNotes whether the record is read for a correction
   */
  JsonOutput(int recordBytes, boolean takesNotes) throws IOException {
    this(recordBytes, takesNotes, false);
  }

  private JsonOutput(int recordBytes, boolean takesNotes, boolean discards) throws IOException {
    this.takesNotes = takesNotes;
    this.discards = discards;
    generator = FACTORY.createGenerator(discards ? Writer.nullWriter() : new Text());
    maxChars = Math.min(MAX_CHARS, BASE_CHARS + (long) CHARS_PER_BYTE * recordBytes);
  }

  /** Returns an output that only follows the position. Its writer need not format any value. */
  static JsonOutput discarding() throws IOException {
    return new JsonOutput(0, false, true);
  }

  boolean discards() {
    return discards;
  }

  /** Returns the path of the value that is about to be written. */
  String nextPath() {
    var keys = new ArrayList<>(position());
    if (generator.getOutputContext().inArray()) {
      keys.set(keys.size() - 1, generator.getOutputContext().getEntryCount());
    }
    keys.removeIf(Objects::isNull); // a map that has no key yet
    return JsonInput.path(keys);
  }

  /** Returns the generator for the next value, after checking the depth. */
  JsonGenerator next() throws DecodingException {
    RecordSchema.checkDepth(generator.getOutputContext().getNestingDepth());
    budget.spend(1);
    return generator;
  }

  /** Writes a float. All NaNs look alike, although their bits may differ. */
  void real(float value) throws IOException {
    generator.writeNumber(discards ? 0 : value);
    if (Float.floatToRawIntBits(value) != Float.floatToIntBits(value)) {
      noteInexact("NaN");
    }
  }

  void real(double value) throws IOException {
    generator.writeNumber(discards ? 0 : value);
    if (Double.doubleToRawLongBits(value) != Double.doubleToLongBits(value)) {
      noteInexact("NaN");
    }
  }

  boolean takesNotes() {
    return takesNotes;
  }

  /** Describes the value or the name that was written last. */
  void noteInexact(String shown) {
    if (takesNotes) {
      notes.add(new Inexact(position(), shown));
    }
  }

  /** Describes the value that was written last. */
  void noteBranch(Object type) {
    if (takesNotes) {
      notes.add(new Branch(position(), type));
    }
  }

  /** Names the type of the value that was written last, because its JSON does not reveal it. */
  void noteType(String name) {
    if (discards) {
      return;
    }
    String pointer = JsonInput.pointer(position());
    budget.spend(pointer.length() / 16);
    budget.allocate((long) HEAP_PER_CHAR * (pointer.length() + name.length()));
    types.put(pointer, name);
  }

  Map<String, String> types() {
    return types;
  }

  private List<Object> position() {
    var keys = new ArrayList<Object>();
    for (JsonStreamContext at = generator.getOutputContext(); !at.inRoot(); at = at.getParent()) {
      keys.add(at.inArray() ? at.getCurrentIndex() : at.getCurrentName());
    }
    budget.spend(keys.size());
    budget.allocate(HEAP_PER_NOTE + (long) Long.BYTES * keys.size());
    return keys.reversed();
  }

  List<Note> notes() {
    return notes;
  }

  String finish() throws IOException {
    generator.close();
    return mayHaveSurrogates ? ExactJson.escapeLoneSurrogates(text.toString()) : text.toString();
  }
}
