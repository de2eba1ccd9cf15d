/**
 * Decides whether a record is valid for its topic. The brokers and the commands share these rules.
 */
@NullMarked
package io.dure.contract;

import org.jspecify.annotations.NullMarked;
