/**
 * The commands {@code export}, {@code plan} and {@code apply}, which keep resources in YAML files.
 */
@NullMarked
package io.dure.cli.files;

import org.jspecify.annotations.NullMarked;
