/**
 * A version 2 of the gossip protocol, for simulations of clusters in which releases differ. It is
 * in the package of the codec because only this package can add versions.
 */
@NullMarked
package io.murmuration.membership.wire;

import org.jspecify.annotations.NullMarked;
