/**
 * The level {@code history}: weeks in the life of a cluster with random settings and uneven data.
 * Its rules follow the manuals of Kafka and Dure, and share only the declarations of the settings
 * with the product. All times are wall clock times.
 */
package io.dure.sim.history;
