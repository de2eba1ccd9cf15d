package io.dure.bench;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Renders collapsed stacks as an SVG image that is small enough for the manual. Threads are at the
 * top and callees below their callers; a frame's width is its share of the samples.
 */
final class FlameGraph {
  private static final int WIDTH = 1200;
  private static final int ROW = 15;
  private static final double LETTER_WIDTH = 6.1;
  private static final double NARROWEST = 6;

  /** Frames that only delegate and are omitted. */
  private static final Pattern OMITTED =
      Pattern.compile("\\$\\$Lambda|lambda\\$|^java/(util|lang)/|^sun/nio/|^Java_|_SYS|_sys");

  private static final String KERNEL = "_[k]";

  private final Map<String, FlameGraph> callees = new TreeMap<>();
  private long samples;

  private FlameGraph() {}

  /**
   * Renders the image.
   *
   * @param stacks one line per stack: the thread and its frames separated by semicolons, a space,
   *     and the sample count
   */
  static String svg(String title, List<String> stacks) {
    var root = new FlameGraph();
    stacks.forEach(root::add);
    var frames = new StringBuilder();
    int rows = root.draw(frames, 0, 1, Math.max(1, root.samples));
    return """
    <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" font-family="monospace" font-size="10">
    <rect width="100%%" height="100%%" fill="white"/>
    <text x="2" y="11">%s: %d samples; Java is green, the kernel orange, other code grey</text>
    %s</svg>
    """
        .formatted(WIDTH, rows * ROW, escaped(title), root.samples, frames);
  }

  private void add(String line) {
    int blank = line.lastIndexOf(' ');
    long count = Long.parseLong(line.substring(blank + 1));
    samples += count;
    FlameGraph at = this;
    for (String frame : line.substring(0, blank).replaceFirst("(-\\d+)? tid=\\d+", "").split(";")) {
      if (!OMITTED.matcher(frame).find()) {
        at = at.callees.computeIfAbsent(frame, _ -> new FlameGraph());
        at.samples += count;
      }
    }
  }

  /** Draws the callees from {@code left} on, and returns the row below the deepest one. */
  private int draw(StringBuilder out, double left, int row, long all) {
    int end = row;
    double x = left;
    for (Map.Entry<String, FlameGraph> callee : callees.entrySet()) {
      double share = callee.getValue().samples / (double) all;
      if (share * WIDTH >= NARROWEST) {
        out.append(box(callee.getKey(), x, row, share));
        end = Math.max(end, callee.getValue().draw(out, x, row + 1, all));
      }
      x += share * WIDTH;
    }
    return end;
  }

  private static String box(String frame, double x, int row, double share) {
    String name = frame.substring(frame.lastIndexOf('/') + 1).replace(KERNEL, "");
    boolean isJava = frame.contains("/") && !frame.startsWith("/");
    String color = frame.endsWith(KERNEL) ? "#fb7" : isJava ? "#9d9" : "#ccc";
    int letters = (int) ((share * WIDTH - 3) / LETTER_WIDTH);
    return String.format(
        Locale.ROOT,
        "<g transform=\"translate(%.0f %d)\"><title>%s %.1f %%</title>"
            + "<rect width=\"%.0f\" height=\"%d\" fill=\"%s\"/><text x=\"2\" y=\"11\">%s</text></g>\n",
        x,
        row * ROW,
        escaped(name),
        share * 100,
        share * WIDTH - 1,
        ROW - 1,
        color,
        escaped(name.substring(0, letters < 3 ? 0 : Math.min(letters, name.length()))));
  }

  private static String escaped(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
  }
}
