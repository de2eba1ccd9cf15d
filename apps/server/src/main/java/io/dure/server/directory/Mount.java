package io.dure.server.directory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An entry of Linux's table of mounts. */
public record Mount(String point, boolean isWritable) {
  public static final String TABLE = "/proc/self/mountinfo";

  private static final Pattern OCTAL_ESCAPE = Pattern.compile("\\\\([0-7]{3})");
  private static final int MOUNT_POINT_FIELD = 4;
  private static final int OPTIONS_FIELD = 5;

  /** Returns the entries of a table, or none if the system has no such file. */
  public static List<Mount> listedIn(Path table) {
    try {
      return new String(Files.readAllBytes(table), StandardCharsets.UTF_8)
          .lines()
          .map(line -> line.split(" ", -1))
          .filter(fields -> fields.length > OPTIONS_FIELD)
          .map(fields ->
              new Mount(
                  unescape(fields[MOUNT_POINT_FIELD]), fields[OPTIONS_FIELD].startsWith("rw")))
          .toList();
    } catch (IOException e) {
      return List.of();
    }
  }

  private static String unescape(String mountPoint) {
    return OCTAL_ESCAPE
        .matcher(mountPoint)
        .replaceAll(code ->
            Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
  }
}
