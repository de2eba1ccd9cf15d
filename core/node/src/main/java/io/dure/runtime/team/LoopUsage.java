package io.dure.runtime.team;

import io.dure.model.Traffic;
import java.util.Map;

/**
 * What the teams use of one event loop, by their names.
 *
 * @param newTraffic the traffic since the last measurement
 */
public record LoopUsage(Map<String, LedLogs> logs, Map<String, Traffic> newTraffic) {}
