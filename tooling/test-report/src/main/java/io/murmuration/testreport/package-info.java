/**
 * What the build shows of its tests: the logs of those that fail, a line for each that is skipped,
 * and the total. All modules have it on the class path of their tests. Its own tests are in the
 * lab. It also has the plugin that starts Error Prone for those modules.
 */
@NullMarked
package io.murmuration.testreport;

import org.jspecify.annotations.NullMarked;
