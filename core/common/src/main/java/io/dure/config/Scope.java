package io.dure.config;

/**
 * The entity that a setting applies to. All settings except those of {@link #NODE} can be changed
 * at runtime.
 */
public enum Scope {
  /** One process, which reads the setting at startup. */
  NODE,
  /** One broker or all brokers. A value set at runtime overrides the one given at startup. */
  BROKER,
  TOPIC,
  GROUP,
  CLIENT_METRICS
}
