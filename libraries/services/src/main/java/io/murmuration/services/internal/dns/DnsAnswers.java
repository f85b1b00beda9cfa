package io.murmuration.services.internal.dns;

import io.murmuration.services.api.ServiceInstance;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.Address;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.NSRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/**
 * Answers one query from the instances in rotation. Knows the domain {@code murmuration} and
 * nothing else.
 *
 * <ul> <li>{@code NAME.service.murmuration}: addresses, or SRV records <li>{@code
 * _NAME._tcp.service.murmuration}: SRV records <li>{@code HEX.addr.murmuration}: the address of an
 * SRV record <li>{@code ns.murmuration}: the address of this server
 * </ul>
 *
 * <p>The first two forms may have a linked site before the domain, as in {@code
 * NAME.service.SITE.murmuration}. Services are asked for in small letters.
 */
final class DnsAnswers {

    /** The instances that queries are answered from. */
    interface Source {

        /**
         * Returns whether it is known which instances a service has. Until then, nobody gets an
         * answer: one without instances would take them out of use.
         *
         * @param service empty = any
         */
        boolean knows(String service);

        /** Returns whether other nodes know far more. A client is then told to ask one of them. */
        default boolean isBehind() {
            return false;
        }

        /** Returns whether a service has instances, in rotation or not. */
        boolean has(String service);

        /** Returns the instances in rotation. */
        List<ServiceInstance> inRotation(String service);

        /** Returns the addresses of a host that an instance names; none if it has none. */
        CompletionStage<List<InetAddress>> addresses(String host);

        /** Returns whether a service would come from a linked site, and is not copied yet. */
        default boolean lacks(String service) {
            return false;
        }

        /** Returns the instances of a linked site; empty if there is no such site. */
        default Optional<Source> site(String name) {
            return Optional.empty();
        }
    }

    /** Where an instance is. The port is 0 where only the address matters. */
    private record Place(String host, int port) {

        /** Returns a number that is the same each time, and as good as random. */
        int rank() {
            int mixed = hashCode() * 0x9E3779B9;
            return (mixed ^ (mixed >>> 15)) * 0x85EBCA6B;
        }
    }

    /** Places in one response. */
    private static final int MOST = 500;

    private static final int SMALLEST_UDP = 512;

    /** What fits into a packet on every usual network. */
    private static final int LARGEST_UDP = 1_232;

    private static final int TCP_BYTES = 65_535;

    private static final Pattern HOST = Pattern.compile("[\\w-][\\w.-]*");

    private static final Name ZONE = name("murmuration.");
    private static final Name SERVICES = name("service.murmuration.");
    private static final Name PORTS = name("_tcp.service.murmuration.");
    private static final Name ADDRESSES = name("addr.murmuration.");
    private static final Name SERVER = name("ns.murmuration.");
    private static final Name CONTACT = name("hostmaster.murmuration.");

    /** Names that have others below them, so they exist (RFC 8020), and the name of this server. */
    private static final Set<Name> FIXED = Set.of(ZONE, SERVICES, PORTS, ADDRESSES, SERVER);

    /** Those that exist for each site too. */
    private static final Set<Name> ABOVE_SERVICES = Set.of(ZONE, SERVICES, PORTS);

    private final Source source;
    private final InetAddress self;
    private final long ttl;

    /** @param self the address of this server; the wildcard address = unknown */
    DnsAnswers(Source source, InetAddress self, long ttlSeconds) {
        this.source = source;
        this.self = self;
        ttl = ttlSeconds;
    }

    private static Name name(String text) {
        try {
            return Name.fromString(text);
        } catch (TextParseException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /**
     * Returns the response to a packet; empty if it gets none. Completed at once, unless a host
     * must be looked up first.
     *
     * @param udp whether the response must fit into a datagram: it is truncated then
     */
    CompletionStage<Optional<byte[]>> answer(byte[] packet, boolean udp) {
        Message query;
        try {
            query = new Message(packet);
        } catch (IOException | IllegalArgumentException malformed) {
            return CompletableFuture.completedStage(refusal(packet));
        }
        if (query.getHeader().getFlag(Flags.QR)) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        return response(query).thenApply(response -> response.map(known -> encoded(known, query.getOPT(), udp)));
    }

    private static byte[] encoded(Message response, @Nullable OPTRecord options, boolean udp) {
        int most = TCP_BYTES;
        if (options != null) {
            boolean known = options.getVersion() == 0;
            response.addRecord(new OPTRecord(LARGEST_UDP, known ? 0 : Rcode.BADVERS >> 4, 0), Section.ADDITIONAL);
            if (!known) {
                response.removeAllRecords(Section.ANSWER);
            }
        }
        if (udp) {
            int accepted = options == null ? SMALLEST_UDP : options.getPayloadSize();
            most = Math.max(SMALLEST_UDP, Math.min(LARGEST_UDP, accepted));
        }
        return fitting(response, most);
    }

    /** Answers a packet that has at least a header. */
    private static Optional<byte[]> refusal(byte[] packet) {
        if (packet.length < 12 || (packet[2] & 0x80) != 0) {
            return Optional.empty();
        }
        Header header = new Header(((packet[0] & 0xff) << 8) | (packet[1] & 0xff));
        header.setFlag(Flags.QR);
        header.setRcode(Rcode.FORMERR);
        return Optional.of(header.toWire());
    }

    private CompletionStage<Optional<Message>> response(Message query) {
        Message response = new Message(query.getHeader().getID());
        Header header = response.getHeader();
        header.setFlag(Flags.QR);
        header.setOpcode(query.getHeader().getOpcode());
        if (query.getHeader().getFlag(Flags.RD)) {
            header.setFlag(Flags.RD);
        }
        @Nullable Record question = query.getQuestion();
        if (query.getHeader().getOpcode() != Opcode.QUERY) {
            header.setRcode(Rcode.NOTIMP);
        } else if (question == null || query.getSection(Section.QUESTION).size() != 1) {
            header.setRcode(Rcode.FORMERR);
        } else {
            response.addRecord(question, Section.QUESTION);
            boolean ours = question.getName().subdomain(ZONE)
                    && (question.getDClass() == DClass.IN || question.getDClass() == DClass.ANY);
            if (ours) {
                header.setFlag(Flags.AA);
                return answer(question, response);
            }
            header.setRcode(Rcode.REFUSED);
        }
        return CompletableFuture.completedStage(Optional.of(response));
    }

    private CompletionStage<Optional<Message>> answer(Record question, Message response) {
        Name asked = question.getName();
        int below = asked.labels() - ZONE.labels();
        Optional<Source> site = below == 0 ? Optional.empty() : source.site(label(asked, below - 1));
        Source from = site.orElse(source);
        Name plain = site.isPresent() ? withoutSite(asked) : asked;
        String service = service(plain);
        boolean isBehind = source.isBehind();
        if (!isBehind && !from.knows(service)) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        if (isBehind || (!service.isEmpty() && from.lacks(service))) {
            response.getHeader().unsetFlag(Flags.AA);
            response.getHeader().setRcode(Rcode.SERVFAIL);
            return CompletableFuture.completedStage(Optional.of(response));
        }
        if (!service.isEmpty() && from.has(service)) {
            List<Place> places = places(question, from.inRotation(service));
            return located(places).thenApply(addresses -> {
                add(question, places, addresses, response);
                return Optional.of(ended(response));
            });
        }
        @Nullable InetAddress address = null;
        if (SERVER.equals(asked) && !self.isAnyLocalAddress()) {
            address = self;
        } else if (asked.subdomain(ADDRESSES) && asked.labels() == ADDRESSES.labels() + 1) {
            address = decoded(label(asked, 0));
        }
        if (address != null) {
            add(response, addressRecord(asked, address, question.getType()), Section.ANSWER);
        } else if (!FIXED.contains(asked) && !ABOVE_SERVICES.contains(plain)) {
            response.getHeader().setRcode(Rcode.NXDOMAIN);
        }
        if (ZONE.equals(asked)) {
            describeZone(question.getType(), response);
        }
        return CompletableFuture.completedStage(Optional.of(ended(response)));
    }

    private void describeZone(int type, Message response) {
        if (type == Type.SOA || type == Type.ANY) {
            response.addRecord(start(), Section.ANSWER);
        }
        if (type == Type.NS || type == Type.ANY) {
            response.addRecord(new NSRecord(ZONE, DClass.IN, ttl, SERVER), Section.ANSWER);
            if (!self.isAnyLocalAddress()) {
                add(response, addressRecord(SERVER, self, Type.ANY), Section.ADDITIONAL);
            }
        }
    }

    private Record start() {
        return new SOARecord(ZONE, DClass.IN, ttl, SERVER, CONTACT, 1, 60, 60, 60, ttl);
    }

    /** An answer without records says how long that holds. */
    private Message ended(Message response) {
        if (response.getSection(Section.ANSWER).isEmpty()) {
            response.addRecord(start(), Section.AUTHORITY);
        }
        return response;
    }

    private static String label(Name name, int place) {
        byte[] label = name.getLabel(place);
        return new String(label, 1, label[0], StandardCharsets.UTF_8).toLowerCase(Locale.ROOT);
    }

    private static Name withoutSite(Name asked) {
        StringBuilder text = new StringBuilder();
        for (int place = 0; place < asked.labels() - ZONE.labels() - 1; place++) {
            text.append(asked.getLabelString(place)).append('.');
        }
        return name(text.append(ZONE).toString());
    }

    /** Returns the service that a name stands for; empty if it stands for none. */
    private static String service(Name asked) {
        int labels = asked.labels() - SERVICES.labels();
        if (!asked.subdomain(SERVICES) || labels < 1 || PORTS.equals(asked)) {
            return "";
        }
        String first = label(asked, 0);
        if (first.contains("/")) {
            return "";
        }
        if (labels == 1) {
            return first;
        }
        return labels == 2 && first.startsWith("_") && asked.subdomain(PORTS) ? first.substring(1) : "";
    }

    private static boolean hasOnlyPorts(Name asked) {
        return label(asked, 1).equals("_tcp");
    }

    private static boolean isForPorts(Record question) {
        return question.getType() == Type.SRV || (question.getType() == Type.ANY && hasOnlyPorts(question.getName()));
    }

    /**
     * Returns where the instances are. If there are too many, others are left out each time. For
     * SRV records these are always the same: who reads them keeps a list, and takes what is missing
     * for gone.
     */
    private static List<Place> places(Record question, List<ServiceInstance> instances) {
        boolean ports = isForPorts(question);
        Set<Place> different = new LinkedHashSet<>();
        instances.forEach(instance -> different.add(new Place(instance.address(), ports ? instance.port() : 0)));
        List<Place> places = new ArrayList<>(different);
        if (ports) {
            places.sort(Comparator.comparingInt(Place::rank));
        } else {
            Collections.shuffle(places, ThreadLocalRandom.current());
            // Those that have no record of the type come last.
            int other = question.getType() == Type.AAAA ? Address.IPv4 : Address.IPv6;
            places.sort(Comparator.comparing(place -> Address.toByteArray(place.host(), other) != null));
        }
        return places.subList(0, Math.min(MOST, places.size()));
    }

    /** Returns the addresses of each host, when all are known. */
    private CompletionStage<Map<String, List<InetAddress>>> located(List<Place> places) {
        Map<String, List<InetAddress>> addresses = new HashMap<>();
        Set<String> names = new LinkedHashSet<>();
        for (Place place : places) {
            @Nullable InetAddress address = literal(place.host());
            if (address != null) {
                addresses.put(place.host(), List.of(address));
            } else {
                names.add(place.host());
            }
        }
        CompletionStage<Map<String, List<InetAddress>>> all = CompletableFuture.completedStage(addresses);
        for (String name : names) {
            all = all.thenCombine(source.addresses(name), (known, found) -> {
                known.put(name, found);
                return known;
            });
        }
        return all;
    }

    private void add(Record question, List<Place> places, Map<String, List<InetAddress>> addresses, Message response) {
        Name asked = question.getName();
        int type = question.getType();
        Set<Record> answers = new LinkedHashSet<>();
        Set<Record> additional = new LinkedHashSet<>();
        @Nullable Record alias = null;
        boolean hasAddress = false;
        for (Place place : places) {
            List<InetAddress> found = addresses.getOrDefault(place.host(), List.of());
            hasAddress |= !found.isEmpty();
            if (isForPorts(question)) {
                @Nullable InetAddress literal = literal(place.host());
                Optional<Name> target = literal == null ? host(place.host()) : Optional.of(encoded(literal));
                target.ifPresent(name -> {
                    answers.add(new SRVRecord(asked, DClass.IN, ttl, 1, 1, place.port(), name));
                    found.forEach(address -> additional.add(addressRecord(name, address, Type.ANY)));
                });
            } else if (!hasOnlyPorts(asked)) {
                found.forEach(address -> answers.add(addressRecord(asked, address, type)));
                if (found.isEmpty() && (type == Type.A || type == Type.AAAA || type == Type.CNAME)) {
                    alias = host(place.host())
                            .<Record>map(name -> new CNAMERecord(asked, DClass.IN, ttl, name))
                            .orElse(alias);
                }
            }
        }
        // A name has one alias at most, and nothing beside it, of whatever type.
        if (!hasAddress && answers.isEmpty()) {
            answers.add(alias);
        }
        answers.forEach(record -> add(response, record, Section.ANSWER));
        additional.forEach(record -> add(response, record, Section.ADDITIONAL));
    }

    private static void add(Message response, @Nullable Record record, int section) {
        if (record != null) {
            response.addRecord(record, section);
        }
    }

    private @Nullable Record addressRecord(Name owner, InetAddress address, int type) {
        boolean four = address instanceof Inet4Address;
        if (type != Type.ANY && type != (four ? Type.A : Type.AAAA)) {
            return null;
        }
        return four ? new ARecord(owner, DClass.IN, ttl, address) : new AAAARecord(owner, DClass.IN, ttl, address);
    }

    /** Returns the name of a host; empty if DNS cannot name it, such as the path of a socket. */
    private static Optional<Name> host(String text) {
        try {
            return HOST.matcher(text).matches() ? Optional.of(Name.fromString(text, Name.root)) : Optional.empty();
        } catch (TextParseException e) {
            return Optional.empty();
        }
    }

    /** Returns the address if the text is one and no name, without asking anybody. */
    private static @Nullable InetAddress literal(String text) {
        byte @Nullable [] bytes = Address.toByteArray(text, text.indexOf(':') < 0 ? Address.IPv4 : Address.IPv6);
        return bytes == null ? null : address(bytes);
    }

    private static @Nullable InetAddress address(byte[] bytes) {
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException wrongLength) {
            return null;
        }
    }

    private static Name encoded(InetAddress address) {
        return name(HexFormat.of().formatHex(address.getAddress()) + "." + ADDRESSES);
    }

    private static @Nullable InetAddress decoded(String label) {
        return label.matches("[0-9a-f]{8}|[0-9a-f]{32}")
                ? address(HexFormat.of().parseHex(label))
                : null;
    }

    /**
     * Encodes the response, its answers in random order. If it is too large, it goes without
     * additional records; then with the first answers that fit, marked as truncated.
     */
    private static byte[] fitting(Message response, int most) {
        int size = response.toWire().length;
        if (size > most) {
            List.copyOf(response.getSection(Section.ADDITIONAL)).stream()
                    .filter(record -> record.getType() != Type.OPT)
                    .forEach(record -> response.removeRecord(record, Section.ADDITIONAL));
            size = response.toWire().length;
        }
        List<Record> answers = new ArrayList<>(response.getSection(Section.ANSWER));
        while (size > most && !answers.isEmpty()) {
            int keep = Math.min(answers.size() - 1, answers.size() * most / size);
            answers.subList(keep, answers.size()).clear();
            replaceAnswers(response, answers);
            response.getHeader().setFlag(Flags.TC);
            size = response.toWire().length;
        }
        Collections.shuffle(answers, ThreadLocalRandom.current());
        replaceAnswers(response, answers);
        return response.toWire();
    }

    private static void replaceAnswers(Message response, List<Record> answers) {
        response.removeAllRecords(Section.ANSWER);
        answers.forEach(record -> response.addRecord(record, Section.ANSWER));
    }
}
