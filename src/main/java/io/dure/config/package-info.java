/**
 * The reader of broker and client configuration files: their encoding, config providers, and the
 * normalization of values.
 *
 * <p>Start reading at {@link io.dure.config.SettingsFile} and {@link io.dure.config.SettingValues}.
 */
@NullMarked
package io.dure.config;

import org.jspecify.annotations.NullMarked;
