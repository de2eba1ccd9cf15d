package io.dure.config.file;

import io.dure.config.ConfigException;
import io.dure.text.TextInput;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * Reads a settings file with one {@code key=value} per line, in UTF-8 or the encoding of its byte
 * order mark. Comments may be in any encoding.
 */
public final class SettingsFile {
  private static final Pattern COMMENT = Pattern.compile("(?md)(?<!\\\\\n)^[ \t\f]*[#!].*");

  private static final Pattern ESCAPE_OR_LINE_BREAK =
      Pattern.compile("(?s)(\\\\(?:\r\n|.))|\r\n?|\n");

  private SettingsFile() {}

  /**
   * Reads text as a value in a file, where a backslash escapes a character or continues a line. A
   * line break without one is kept, although it would end the value in a file.
   *
   * @param name the origin of the text, for the error message
   */
  @SuppressWarnings("UnusedException") // the message says all
  public static String value(String name, String text) throws ConfigException {
    String line =
        ESCAPE_OR_LINE_BREAK.matcher(text).replaceAll(it -> it.group(1) == null ? "\\\\n" : "$1");
    var properties = new Properties();
    try {
      properties.load(new StringReader("value=" + line));
    } catch (IOException | IllegalArgumentException e) {
      throw new ConfigException(
          name + " contains \\u without four hexadecimal digits; write a backslash as \\\\");
    }
    return properties.getProperty("value", "");
  }

  /** Returns the raw settings; see {@link SettingValues}. */
  public static Map<String, String> read(String name) throws ConfigException {
    var properties = new Properties();
    try {
      properties.load(new StringReader(text(Path.of(name))));
    } catch (NoSuchFileException e) {
      throw new ConfigException("no such file");
    } catch (AccessDeniedException e) {
      throw new ConfigException("permission denied");
    } catch (IOException | IllegalArgumentException e) {
      throw new ConfigException(String.valueOf(e.getMessage()));
    }
    var settings = new HashMap<String, String>();
    properties.forEach((key, value) -> settings.put(key.toString(), value.toString()));
    return settings;
  }

  /** Returns the text of a file. Fails if a key or a value could not be decoded. */
  static String text(Path file) throws IOException {
    String text = TextInput.read(file);
    var properties = new Properties();
    properties.load(new StringReader(text));
    if (properties.toString().indexOf(TextInput.UNDECODABLE) >= 0) {
      TextInput.requireDecoded(COMMENT.matcher(text).replaceAll(""));
    }
    return text;
  }
}
