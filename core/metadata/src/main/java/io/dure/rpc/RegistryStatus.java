package io.dure.rpc;

import java.util.Optional;

/**
 * The state of the schema registry on the broker that serves it.
 *
 * @param versions the versions of all subjects, including soft-deleted ones
 * @param skippedRecords the records of its topic that the registry ignores, entirely or in part
 * @param firstSkipped the offset of the first of them, and the reason
 */
public record RegistryStatus(
    int subjects, int versions, long skippedRecords, Optional<String> firstSkipped) {}
