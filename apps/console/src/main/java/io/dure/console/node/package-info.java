/**
 * The state of this node that only the console shows: its events, its metrics and their history.
 */
@NullMarked
package io.dure.console.node;

import org.jspecify.annotations.NullMarked;
