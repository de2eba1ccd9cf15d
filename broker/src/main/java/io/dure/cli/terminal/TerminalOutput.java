package io.dure.cli.terminal;

import io.dure.base.PrintableText;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Prints text for people: in colour on a terminal, and with aligned tables. Control characters in
 * the text are escaped here, so callers may pass names that clients have chosen. After a failed
 * write nothing more is written, and {@link #failure} returns the cause. Thread-safe.
 */
public final class TerminalOutput {
  /** The text styles, named by their meaning. */
  public enum Ink {
    PLAIN("\u001b[0m"),
    BOLD("\u001b[1m"),
    DIM("\u001b[2m"),
    GOOD("\u001b[32m"),
    BAD("\u001b[31m"),
    WARN("\u001b[33m"),
    NAME("\u001b[36m");

    private final String code;

    Ink(String code) {
      this.code = code;
    }
  }

  /**
   * Precedes the ordinal of an {@link Ink} in a text until it is printed. It is random, so that
   * text from a client cannot contain it.
   */
  private static final String INK_MARK =
      "ink" + Long.toHexString(ThreadLocalRandom.current().nextLong()) + "x";

  private static final TerminalOutput STANDARD =
      new TerminalOutput(
          new FileOutputStream(FileDescriptor.out), Boolean.getBoolean("dure.colour"));

  private final OutputStream out;
  private final boolean coloured;
  private Optional<IOException> failure = Optional.empty();

  TerminalOutput(OutputStream out, boolean coloured) {
    this.out = out;
    this.coloured = coloured;
  }

  /** Returns standard output in UTF-8, in colour if the launcher found that it is a terminal. */
  public static TerminalOutput standard() {
    return STANDARD;
  }

  /** Returns standard error, for messages to people while a program reads standard output. */
  public static TerminalOutput aside() {
    return new TerminalOutput(System.err, false);
  }

  /** Returns the text in a style. The result is only meant to be printed by this class. */
  public String ink(Ink ink, String text) {
    return coloured && ink != Ink.PLAIN
        ? INK_MARK + ink.ordinal() + text + INK_MARK + Ink.PLAIN.ordinal()
        : text;
  }

  /** Prints exactly one line: line breaks in the text are escaped. */
  public void line(String text) {
    line(printable(text).getBytes(StandardCharsets.UTF_8));
  }

  /** Prints a line of bytes unchanged. */
  public void line(byte[] bytes) {
    byte[] line = Arrays.copyOf(bytes, bytes.length + 1);
    line[bytes.length] = '\n';
    write(line);
  }

  /** Prints a text whose line breaks are this program's own. */
  public void lines(String text) {
    for (String line : text.split("\n", -1)) {
      line(line);
    }
  }

  /** Prints a question, after which the cursor stays on the line. */
  void prompt(String text) {
    write(printable(text).getBytes(StandardCharsets.UTF_8));
  }

  public void blank() {
    line("");
  }

  /** Returns why a write has failed; empty if everything was written. */
  public synchronized Optional<IOException> failure() {
    return failure;
  }

  private String printable(String text) {
    String printable = PrintableText.escape(text);
    if (coloured) {
      for (Ink ink : Ink.values()) {
        printable = printable.replace(INK_MARK + ink.ordinal(), ink.code);
      }
    }
    return printable;
  }

  private synchronized void write(byte[] bytes) {
    if (failure.isPresent()) {
      return;
    }
    try {
      out.write(bytes);
      out.flush();
    } catch (IOException e) {
      failure = Optional.of(e);
    }
  }

  /** Prints rows under their heads. Each column is as wide as its widest cell. */
  public void table(List<String> heads, List<List<Cell>> rows) {
    int[] widths = new int[heads.size()];
    for (int i = 0; i < widths.length; i++) {
      widths[i] = width(heads.get(i));
      for (List<Cell> row : rows) {
        widths[i] = Math.max(widths[i], width(row.get(i).text()));
      }
    }
    var headCells = new ArrayList<Cell>();
    heads.forEach(head -> headCells.add(new Cell(head, Ink.DIM)));
    row(headCells, widths);
    rows.forEach(row -> row(row, widths));
  }

  private void row(List<Cell> cells, int[] widths) {
    var line = new StringBuilder();
    for (int i = 0; i < widths.length; i++) {
      Cell cell = cells.get(i);
      boolean last = i == widths.length - 1;
      String padding = last ? "" : " ".repeat(widths[i] - width(cell.text()) + 2);
      line.append(ink(cell.ink(), cell.text())).append(padding);
    }
    line(line.toString());
  }

  /** Returns the width of a text in terminal columns: Hangul and other wide characters take two. */
  private static int width(String text) {
    return text.codePoints()
        .map(c -> (c >= 0x1100 && c <= 0x115f) || (c >= 0x2e80 && c <= 0xd7a3) ? 2 : 1)
        .sum();
  }

  /** One cell of a table. */
  public record Cell(String text, Ink ink) {
    public Cell {
      // Before the columns are measured.
      text = PrintableText.escape(text);
    }

    public static Cell of(Object text) {
      return new Cell(String.valueOf(text), Ink.PLAIN);
    }
  }
}
