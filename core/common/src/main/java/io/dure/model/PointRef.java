package io.dure.model;

/**
 * Identifies a restore point.
 *
 * @param url the backup of one cluster, which ends with the cluster's ID
 * @param name the time of the point, such as {@code 20261229T135500.000Z}
 */
public record PointRef(String url, String name) {}
