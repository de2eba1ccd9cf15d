package io.dure.cli.terminal;

import io.dure.text.PrintableText;
import java.io.BufferedOutputStream;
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
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Prints human-readable output, with aligned tables and with color on a terminal. Control
 * characters are escaped, so callers may pass client-supplied names. After a write fails, nothing
 * more is written and {@link #failure} returns the cause. Thread-safe.
 */
public final class TerminalOutput {
  /** The text styles, named by their meaning. */
  public enum Style {
    PLAIN("\u001b[0m"),
    BOLD("\u001b[1m"),
    DIM("\u001b[2m"),
    GOOD("\u001b[32m"),
    BAD("\u001b[31m"),
    WARN("\u001b[33m"),
    NAME("\u001b[36m");

    private final String code;

    Style(String code) {
      this.code = code;
    }
  }

  /**
   * The marker that precedes an {@link Style} ordinal in text until the text is printed. It is
   * random, so that client-supplied text cannot contain it.
   */
  private static final String STYLE_MARK =
      "ink" + Long.toHexString(ThreadLocalRandom.current().nextLong()) + "x";

  private static final TerminalOutput STANDARD =
      new TerminalOutput(
          new FileOutputStream(FileDescriptor.out), Boolean.getBoolean("dure.colour"));

  private static final int BUFFER_BYTES = 64 << 10;

  private final OutputStream out;
  private final boolean colored;
  private Optional<IOException> failure = Optional.empty();

  /** Collects the output during {@link #buffered}. */
  private @Nullable OutputStream buffer;

  TerminalOutput(OutputStream out, boolean colored) {
    this.out = out;
    this.colored = colored;
  }

  /** Returns standard output in UTF-8, with color if the launcher detected a terminal. */
  public static TerminalOutput standard() {
    return STANDARD;
  }

  /** Returns standard error, for messages to the user while a program reads standard output. */
  public static TerminalOutput standardError() {
    return to(System.err);
  }

  /** Returns output without color to a stream. */
  public static TerminalOutput to(OutputStream out) {
    return new TerminalOutput(out, false);
  }

  /** Returns the text with a style applied. The result must be printed by this class. */
  public String style(Style style, String text) {
    return colored && style != Style.PLAIN
        ? STYLE_MARK + style.ordinal() + text + STYLE_MARK + Style.PLAIN.ordinal()
        : text;
  }

  /**
   * Prints one line, whose line breaks are escaped, and its {@link SelectionHint} if it has one.
   */
  public void line(String text) {
    String hint = SelectionHint.after(text).map(it -> "\n" + printable(it)).orElse("");
    line((printable(text) + hint).getBytes(StandardCharsets.UTF_8));
  }

  /** Prints a line of bytes unchanged. */
  public void line(byte[] bytes) {
    byte[] line = Arrays.copyOf(bytes, bytes.length + 1);
    line[bytes.length] = '\n';
    write(line);
  }

  /** Prints text whose line breaks are trusted, because they were inserted by this program. */
  public void lines(String text) {
    for (String line : text.split("\n", -1)) {
      line(line);
    }
  }

  /** Prints a prompt without a trailing line break. */
  void prompt(String text) {
    write(printable(text).getBytes(StandardCharsets.UTF_8));
  }

  public void blank() {
    line("");
  }

  /** Returns the cause of a failed write, or empty if all output was written. */
  public synchronized Optional<IOException> failure() {
    return failure;
  }

  private String printable(String text) {
    String printable = PrintableText.escape(text);
    if (colored) {
      for (Style style : Style.values()) {
        printable = printable.replace(STYLE_MARK + style.ordinal(), style.code);
      }
    }
    return printable;
  }

  /** Prints bytes unchanged, without a line break. */
  public synchronized void write(byte[] bytes) {
    if (failure.isPresent()) {
      return;
    }
    try {
      if (buffer != null) {
        buffer.write(bytes);
      } else {
        out.write(bytes);
        out.flush();
      }
    } catch (IOException e) {
      failure = Optional.of(e);
    }
  }

  /**
   * Runs a task that prints many lines, and writes them with few system calls. All are written when
   * this returns or throws. Calls must not be nested.
   *
   * @return the task's result, or false if writing has failed
   */
  public boolean buffered(BooleanSupplier task) {
    var collected = new BufferedOutputStream(out, BUFFER_BYTES);
    synchronized (this) {
      buffer = collected;
    }
    boolean result;
    try {
      result = task.getAsBoolean();
    } finally {
      flush(collected);
    }
    return result && failure().isEmpty();
  }

  private synchronized void flush(OutputStream collected) {
    buffer = null;
    try {
      if (failure.isEmpty()) {
        collected.flush();
      }
    } catch (IOException e) {
      failure = Optional.of(e);
    }
  }

  /** Prints a table with headings. Each column is as wide as its widest cell. */
  public void table(List<String> headings, List<List<Cell>> rows) {
    int[] widths = new int[headings.size()];
    for (int i = 0; i < widths.length; i++) {
      widths[i] = width(headings.get(i));
      for (List<Cell> row : rows) {
        widths[i] = Math.max(widths[i], width(row.get(i).text()));
      }
    }
    var headCells = new ArrayList<Cell>();
    headings.forEach(head -> headCells.add(new Cell(head, Style.DIM)));
    row(headCells, widths);
    rows.forEach(row -> row(row, widths));
  }

  private void row(List<Cell> cells, int[] widths) {
    var line = new StringBuilder();
    for (int i = 0; i < widths.length; i++) {
      Cell cell = cells.get(i);
      boolean last = i == widths.length - 1;
      String padding = last ? "" : " ".repeat(widths[i] - width(cell.text()) + 2);
      line.append(style(cell.style(), cell.text())).append(padding);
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
  public record Cell(String text, Style style) {
    public Cell {
      // Escape before the column widths are measured.
      text = PrintableText.escape(text);
    }

    /** Returns a plain cell. An empty optional is shown as a dash. */
    public static Cell of(Object text) {
      return text instanceof Optional<?> optional
          ? optional.map(Cell::of).orElseGet(() -> of("-"))
          : new Cell(String.valueOf(text), Style.PLAIN);
    }
  }
}
