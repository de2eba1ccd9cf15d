package io.dure.config.file;

import io.dure.config.ConfigException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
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
  private static final char MARK = '\ufeff';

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
      byte[] bytes = Files.readAllBytes(Path.of(name));
      properties.load(new StringReader(text(bytes)));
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

  private static String text(byte[] bytes) throws ConfigException {
    Charset charset = charset(bytes);
    try {
      String text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      return text.isEmpty() || text.charAt(0) != MARK ? text : text.substring(1);
    } catch (CharacterCodingException e) {
      return withoutComments(new String(bytes, StandardCharsets.ISO_8859_1));
    }
  }

  private static Charset charset(byte[] bytes) {
    boolean marked = bytes.length >= 2;
    if (marked && bytes[0] == (byte) 0xff && bytes[1] == (byte) 0xfe) {
      return StandardCharsets.UTF_16LE;
    }
    if (marked && bytes[0] == (byte) 0xfe && bytes[1] == (byte) 0xff) {
      return StandardCharsets.UTF_16BE;
    }
    return StandardCharsets.UTF_8;
  }

  /**
   * Removes comments, which may be in any encoding. Rejects non-ASCII settings, because a wrong
   * encoding could change a value such as the name of the data directory.
   */
  private static String withoutComments(String text) throws ConfigException {
    var settings = new StringBuilder();
    int number = 0;
    for (String line : text.lines().toList()) {
      number++;
      boolean comment = line.stripLeading().startsWith("#") || line.stripLeading().startsWith("!");
      if (!comment && line.chars().anyMatch(letter -> letter > 0x7f)) {
        throw new ConfigException(
            "line %d is not valid UTF-8; save the file as UTF-8".formatted(number));
      }
      settings.append(comment ? "" : line).append('\n');
    }
    return settings.toString();
  }
}
