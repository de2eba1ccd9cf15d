package io.dure.acceptance;

/**
 * The result of one scenario. The component names are the fields of the JSON output.
 *
 * @param told one line with the summary or the first failed check
 */
record ScenarioResult(
    String look, boolean held, int claims, int broken, double seconds, String told) {}
