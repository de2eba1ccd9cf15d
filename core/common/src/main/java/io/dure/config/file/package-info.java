/**
 * The reader of broker and client configuration files: their encoding, config providers, and the
 * normalization of values.
 *
 * <p>The entry points are {@link io.dure.config.file.SettingsFile} and {@link
 * io.dure.config.file.SettingValues}.
 */
@NullMarked
package io.dure.config.file;

import org.jspecify.annotations.NullMarked;
