/** Registration, liveness and removal of brokers, and the voters of the metadata quorum. */
@NullMarked
package io.dure.controller.membership;

import org.jspecify.annotations.NullMarked;
