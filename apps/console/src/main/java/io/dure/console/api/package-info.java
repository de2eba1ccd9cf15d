/**
 * The routes below {@code /api}, which return the data of the pages as JSON. {@link
 * io.dure.console.api.Api} lists them.
 */
@NullMarked
package io.dure.console.api;

import org.jspecify.annotations.NullMarked;
