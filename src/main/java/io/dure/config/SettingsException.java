package io.dure.config;

/** Settings that cannot be read. The message names the setting and contains no secret. */
public final class SettingsException extends Exception {
  private static final long serialVersionUID = 1L;

  SettingsException(String message) {
    super(message);
  }
}
