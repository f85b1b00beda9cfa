/**
 * Accounts as entities, with their state in a database. Start with {@link
 * io.murmuration.examples.accounts.Bank}.
 */
@NullMarked
package io.murmuration.examples.accounts;

import org.jspecify.annotations.NullMarked;
