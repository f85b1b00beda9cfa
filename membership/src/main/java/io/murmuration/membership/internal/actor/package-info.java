/** What the toolkit's actors have in place of the application's dispatcher and mailbox. */
@NullMarked
package io.murmuration.membership.internal.actor;

import org.jspecify.annotations.NullMarked;
