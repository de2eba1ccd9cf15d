package io.dure.table;

import de.siegmar.fastcsv.reader.CsvCallbackHandler;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import de.siegmar.fastcsv.reader.RecordType;
import java.io.Reader;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;

/**
 * A row of a CSV file.
 *
 * @param number the line on which it starts, counting from 1
 * @param quoted the indexes of the cells that are in quotes
 */
record CsvLine(long number, List<String> cells, BitSet quoted) {
  /** A row can have this many characters. A missing quote would otherwise fill the heap. */
  private static final int MAX_CHARS =
      (int) Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 32);

  /**
   * Returns the rows of a text. The iterator throws {@link CsvParseException}.
   *
   * @param isPadded whether spaces may surround the quotes of a cell
   */
  static Iterator<CsvLine> read(Reader text, char separator, boolean isPadded) {
    return CsvReader.builder()
        .fieldSeparator(separator)
        .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
        .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
        .allowUnclosedQuote(false)
        .trimWhitespacesAroundQuotes(isPadded)
        .maxBufferSize(MAX_CHARS)
        .build(new Collector(), text)
        .iterator();
  }

  /** Returns the number of cells up to the last that is not blank. */
  int width() {
    int width = cells.size();
    while (width > 0 && cells.get(width - 1).isBlank()) {
      width--;
    }
    return width;
  }

  private static final class Collector extends CsvCallbackHandler<CsvLine> {
    private CsvLine row = new CsvLine(0, List.of(), new BitSet());
    private long chars;

    @Override
    protected void beginRecord(long line) {
      row = new CsvLine(line, new ArrayList<>(), new BitSet());
      chars = 0;
    }

    @Override
    protected void addField(char[] buffer, int offset, int length, boolean isQuoted) {
      chars += length + 16L;
      if (chars > MAX_CHARS) {
        throw new CsvParseException("the row is too large");
      }
      row.quoted.set(row.cells.size(), isQuoted);
      row.cells.add(new String(buffer, offset, length));
    }

    @Override
    protected void setComment(char[] buffer, int offset, int length) {}

    @Override
    protected void setEmpty() {}

    @Override
    protected RecordType getRecordType() {
      return RecordType.DATA;
    }

    @Override
    protected int getFieldCount() {
      return row.cells.size();
    }

    @Override
    protected CsvLine buildRecord() {
      return row;
    }
  }
}
