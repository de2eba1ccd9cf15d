/** Random settings for simulations, which are drawn from the declarations in the product. */
package io.dure.sim.settings;
