/**
 * What the models in {@code algorithms} share: nodes, clients, and one network that stamps their
 * messages. Start with {@link io.murmuration.lab.model.Node}.
 */
@NullMarked
package io.murmuration.lab.model;

import org.jspecify.annotations.NullMarked;
