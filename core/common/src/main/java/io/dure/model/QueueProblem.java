package io.dure.model;

import java.util.Optional;

/**
 * A share-partition that requires an operator's attention.
 *
 * @param partition the topic and index, such as {@code orders-0}
 * @param problem why records cannot be delivered or dead letters cannot be written, with the remedy
 * @param deleted the total number of offsets that were deleted before the group completed them
 */
public record QueueProblem(
    String group, String partition, Optional<String> problem, long deleted) {}
