package io.murmuration.consul.internal.catalog;

/** A name of Consul's may have slashes, which end a name in the keys of the catalogue. */
public final class ServiceNames {

    private static final char DIVISION_SLASH = '∕';

    private ServiceNames() {}

    public static String inCatalogue(String name) {
        return name.replace('/', DIVISION_SLASH);
    }

    public static String forClients(String inCatalogue) {
        return inCatalogue.replace(DIVISION_SLASH, '/');
    }
}
