package io.murmuration.lab.rules;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/** A Java source: its place in the project, its text, and its tree as the compiler parses it. */
record SourceFile(String path, SourceText text, CompilationUnitTree tree, SourcePositions positions) {

    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

    static SourceFile of(String path, String text) {
        return parse(List.of(path), List.of(text)).get(0);
    }

    /** Reads files with one compiler: to make a compiler takes longer than to parse a file. */
    static List<SourceFile> of(Path top, List<Path> files) {
        List<String> paths = new ArrayList<>();
        List<String> texts = new ArrayList<>();
        for (Path file : files) {
            paths.add(top.relativize(file).toString().replace('\\', '/'));
            try {
                texts.add(Files.readString(file));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return parse(paths, texts);
    }

    private static List<SourceFile> parse(List<String> paths, List<String> texts) {
        List<Planted.Source> sources = new ArrayList<>();
        for (int i = 0; i < texts.size(); i++) {
            sources.add(new Planted.Source("Source" + i, texts.get(i)));
        }
        JavacTask task = (JavacTask) COMPILER.getTask(null, null, ignored -> {}, List.of("-proc:none"), null, sources);
        SourcePositions positions = Trees.instance(task).getSourcePositions();
        List<SourceFile> files = new ArrayList<>();
        try {
            for (CompilationUnitTree tree : task.parse()) {
                int i = files.size();
                files.add(new SourceFile(paths.get(i), SourceText.of(texts.get(i)), tree, positions));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return files;
    }

    long firstLine(Tree part) {
        return tree.getLineMap().getLineNumber(positions.getStartPosition(tree, part));
    }

    long lastLine(Tree part) {
        return tree.getLineMap().getLineNumber(positions.getEndPosition(tree, part));
    }

    /** The line of a character, counted from 1. */
    long lineAt(int offset) {
        return text.all().substring(0, offset).lines().count()
                + (offset == 0 || text.all().charAt(offset - 1) == '\n' ? 1 : 0);
    }

    Breach breach(long line, String advice) {
        return new Breach(path, line, advice);
    }
}
