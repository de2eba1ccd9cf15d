/**
 * Random settings for simulations, which are drawn from the declarations in the product.
 *
 * <p>A seed draws a random subset of the topic, group and broker settings from their declared
 * types. Three numbers in ten are extreme: a bound or its neighbor, -1, 0, 2^31 or half the
 * maximum. The others range over all magnitudes that a run can reach. {@code SettingDrawsTest}
 * fails unless each declared setting is in one of these lists:
 *
 * <ul>
 *   <li>{@code DrawnSettings.INVISIBLE}: Clients must not notice them: segments, indexes,
 *       compression, caches, intervals, and those without an effect. Any level, through {@code
 *       SettingDraws.invisible}.
 *   <li>{@code DrawnSettings.ALL}: Also those that reject or delete data. {@code history}, which
 *       needs a rule for each.
 *   <li>{@code UndrawnSettings}: All others, each with a reason. None.
 * </ul>
 */
package io.dure.sim.settings;
