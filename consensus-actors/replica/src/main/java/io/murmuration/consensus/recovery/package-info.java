/**
 * The rules for a store that has lost its majority: whose log continues, and which nodes follow.
 * Pure. {@code docs/operation/recovery.md} describes them.
 */
@NullMarked
package io.murmuration.consensus.recovery;

import org.jspecify.annotations.NullMarked;
