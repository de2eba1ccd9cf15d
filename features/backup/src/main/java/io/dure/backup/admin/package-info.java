/** The admin requests for backups and restores. */
@NullMarked
package io.dure.backup.admin;

import org.jspecify.annotations.NullMarked;
