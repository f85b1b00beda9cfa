/**
 * Compares the documents with the project. {@code QuickStartTest} compiles and runs the first
 * project of the manual. Snippets of the README and of pages under docs are parts of tests ({@link
 * io.murmuration.lab.manual.ReadmeTest}, {@code PagesTest}). {@code DocumentsTest} checks links,
 * commands, settings and the diagram of the modules.
 *
 * <p>Nothing here checks the rest of the prose. Start with {@code ReadmeTest}.
 */
@NullMarked
package io.murmuration.lab.manual;

import org.jspecify.annotations.NullMarked;
