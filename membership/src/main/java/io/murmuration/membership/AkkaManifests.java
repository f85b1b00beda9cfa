package io.murmuration.membership;

import akka.annotation.InternalApi;
import io.murmuration.membership.internal.variant.Variant;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.jar.JarFile;

/**
 * Finds Akka's manifests only, when Akka asks for manifests. At the start of an actor system it
 * compares the versions of its libraries, and for that reads the manifests of all libraries.
 * Reading that of a signed one checks its signature, which takes a quarter of the time of a start.
 */
@InternalApi
public final class AkkaManifests extends ClassLoader {

    private static volatile WeakReference<AkkaManifests> latest = new WeakReference<>(null);

    private AkkaManifests(ClassLoader parent) {
        super(parent);
    }

    /**
     * Returns a loader that finds all else as {@code parent} does; the same one again, if possible.
     * The settings have to be read by the loader that the actor system gets, as otherwise those of
     * all libraries are read twice.
     */
    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    public static ClassLoader over(ClassLoader parent) {
        AkkaManifests known = latest.get();
        if (parent instanceof AkkaManifests) {
            return parent;
        } else if (known != null && known.getParent() == parent) {
            return known;
        }
        AkkaManifests loader = new AkkaManifests(parent);
        latest = new WeakReference<>(loader);
        return loader;
    }

    /** Makes this thread use such a loader, for the settings and actor systems that it creates. */
    public static void use() {
        Thread thread = Thread.currentThread();
        ClassLoader own = thread.getContextClassLoader();
        thread.setContextClassLoader(over(own == null ? AkkaManifests.class.getClassLoader() : own));
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        Enumeration<URL> all = super.getResources(name);
        if (!name.equals(JarFile.MANIFEST_NAME) || !isAkkaAsking()) {
            return all;
        }
        return Collections.enumeration(Collections.list(all).stream()
                .filter(each -> each.getPath().contains(Variant.NAME))
                .toList());
    }

    /** Applications may read manifests on threads that have this loader, too. */
    private static boolean isAkkaAsking() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().startsWith("akka.util.ManifestInfo")));
    }
}
