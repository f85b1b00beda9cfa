package io.murmuration.testreport;

import com.sun.source.util.JavacTask;
import com.sun.source.util.Plugin;
import java.lang.reflect.Field;
import java.net.URLClassLoader;

/**
 * Runs Error Prone with classes that all compilations of a build share. As its own plugin, Error
 * Prone is loaded anew for each compilation, which takes longer than checking a small module.
 *
 * <p>The classes come from the class loader of Maven's compiler plugin. A compiler that runs
 * elsewhere, as in an IDE, takes them from its processor path as usual.
 */
public final class SharedErrorProne implements Plugin {

    private static final String PLUGIN = "com.google.errorprone.ErrorProneJavacPlugin";

    /** The compiler finds it as a service. */
    public SharedErrorProne() {}

    @Override
    public String getName() {
        return "SharedErrorProne";
    }

    @Override
    public void init(JavacTask task, String... arguments) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        try {
            if (loader.getResource(PLUGIN.replace('.', '/') + ".class") == null) {
                loader = getClass().getClassLoader();
            } else {
                findChecksIn(loader, task);
            }
            Class.forName(PLUGIN, true, loader)
                    .asSubclass(Plugin.class)
                    .getConstructor()
                    .newInstance()
                    .init(task, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Error Prone does not start: give -Derrorprone.name=ErrorProne", e);
        }
    }

    /**
     * Error Prone looks for further checks, such as NullAway, in the class loader of the annotation
     * processors. Its replacement asks the shared one first, and still finds those processors.
     */
    private void findChecksIn(ClassLoader shared, JavacTask task) throws ReflectiveOperationException {
        Object context = task.getClass().getMethod("getContext").invoke(task);
        Class<?> type = Class.forName("com.sun.tools.javac.processing.JavacProcessingEnvironment");
        Object environment = type.getMethod("instance", context.getClass()).invoke(null, context);
        Field loader = type.getDeclaredField("processorClassLoader");
        loader.setAccessible(true);
        URLClassLoader processors = (URLClassLoader) getClass().getClassLoader();
        loader.set(environment, new URLClassLoader(processors.getURLs(), shared));
    }
}
