/** The arbiter in a SQL database. */
@NullMarked
package io.murmuration.arbiter.jdbc;

import org.jspecify.annotations.NullMarked;
