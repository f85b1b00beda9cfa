package io.murmuration.management.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.Permission;
import io.murmuration.consensus.api.Role;
import io.murmuration.consensus.api.UserAccount;
import io.murmuration.consensus.rights.Area;
import io.murmuration.security.Token;
import io.murmuration.services.catalog.SiteKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The routes of users, roles, tokens and logins. */
final class UserRoutes {

    private final Logins logins;

    UserRoutes(Logins logins) {
        this.logins = logins;
    }

    /** Sets the own password of a user, who sends the present one. */
    Answer changePassword(ClusterStore store, Request request) throws IOException, InterruptedException {
        String name = request.required("name");
        request.refuseOthers();
        JsonNode both = WrittenJson.read("the body", request.body());
        logins.change(name, readings(both), text(both, "next").toCharArray(), request.host());
        return done("name", name);
    }

    static Answer setPassword(ClusterStore store, Request request) throws IOException, InterruptedException {
        String name = request.required("name");
        request.refuseOthers();
        char[] password = SentPassword.chosen(request.body());
        StoreRoutes.await(store.users().setPassword(name, password));
        Arrays.fill(password, ' ');
        return done("name", name);
    }

    private static List<char[]> readings(JsonNode both) {
        return SentPassword.readings(text(both, "present").getBytes(StandardCharsets.UTF_8));
    }

    private static String text(JsonNode json, String name) {
        if (!json.path(name).isTextual()) {
            throw new IllegalArgumentException(
                    "the body has the passwords: {\"present\":\"...\",\"next\":\"...\"}, both as text");
        }
        return json.path(name).textValue();
    }

    Answer login(ClusterStore store, Request request) throws IOException, InterruptedException {
        String name = request.required("name");
        request.refuseOthers();
        Token token = logins.login(name, SentPassword.readings(request.body()), request.host());
        return Answer.json(
                200, object().put("name", name).put("token", token.text()).put("valid_ms", Logins.VALID.toMillis()));
    }

    static Answer whoAmI(ClusterStore store, Request request) {
        return done("name", caller(request).name());
    }

    Answer logout(ClusterStore store, Request request) throws InterruptedException {
        Caller caller = caller(request);
        if (caller.token().isEmpty()) {
            throw new IllegalArgumentException("a certificate needs no logout: only tokens end");
        }
        logins.logout(caller);
        return done("name", caller.name());
    }

    private static Caller caller(Request request) {
        request.refuseOthers();
        Caller caller = request.caller();
        if (caller == null) {
            throw new IllegalArgumentException("this node has no keys, so nobody needs to log in");
        }
        return caller;
    }

    static Answer users(ClusterStore store, Parameters query) throws InterruptedException {
        query.refuseOthers();
        ObjectNode json = object();
        ArrayNode all = json.putArray("users");
        for (UserAccount user : StoreRoutes.await(store.users().users())) {
            ObjectNode each = all.addObject().put("name", user.name());
            user.roles().forEach(each.putArray("roles")::add);
            each.put("password", user.hasPassword());
            user.tokens().forEach(each.putArray("tokens")::add);
        }
        return Answer.json(200, json);
    }

    static Answer grant(ClusterStore store, Parameters query) throws InterruptedException {
        String name = query.required("name");
        String role = query.required("role");
        query.refuseOthers();
        StoreRoutes.await(store.users().grant(name, role));
        return done("name", name);
    }

    /** Takes a role from a user, or deletes the user. */
    static Answer revoke(ClusterStore store, Parameters query) throws InterruptedException {
        String name = query.required("name");
        Optional<String> role = query.text("role");
        query.refuseOthers();
        if (role.isPresent()) {
            StoreRoutes.await(store.users().revoke(name, role.get()));
            return done("name", name);
        }
        return StoreRoutes.await(store.users().deleteUser(name)) ? done("name", name) : missing("user", name);
    }

    static Answer roles(ClusterStore store, Parameters query) throws InterruptedException {
        query.refuseOthers();
        ObjectNode json = object();
        ArrayNode all = json.putArray("roles");
        for (Role role : StoreRoutes.await(store.users().roles())) {
            ArrayNode permissions = all.addObject().put("name", role.name()).putArray("permissions");
            for (Permission each : role.permissions()) {
                permissions
                        .addObject()
                        .put("what", Area.describe(each.range()))
                        .put("read", each.read())
                        .put("write", each.write());
            }
        }
        return Answer.json(200, json);
    }

    /** Gives a permission to a role. */
    static Answer allow(ClusterStore store, Parameters query) throws InterruptedException {
        String name = query.required("name");
        Optional<Area> area = area(query);
        String of = of(area, query);
        boolean reads = query.flag("read");
        boolean writes = query.flag("write");
        query.refuseOthers();
        if (area.isEmpty() || !(reads || writes)) {
            throw new IllegalArgumentException("a permission needs what, and read or write");
        }
        AdminNames.check(area.get().word(), of);
        if (area.get() == Area.ZOOKEEPER && reads != writes) {
            throw new IllegalArgumentException(
                    "the right zookeeper cannot be limited to reading or writing: access lists of znodes do that");
        }
        List<Permission> added = area.get().ranges(of).stream()
                .map(range -> new Permission(range, reads, writes))
                .toList();
        StoreRoutes.await(store.users().allow(name, added));
        return done("name", name);
    }

    /** Takes a permission from a role, or deletes the role. */
    static Answer disallow(ClusterStore store, Parameters query) throws InterruptedException {
        String name = query.required("name");
        Optional<Area> area = area(query);
        String of = of(area, query);
        query.refuseOthers();
        if (area.isPresent()) {
            StoreRoutes.await(store.users().disallow(name, area.get().ranges(of)));
            return done("name", name);
        }
        return StoreRoutes.await(store.users().deleteRole(name)) ? done("name", name) : missing("role", name);
    }

    private static Optional<Area> area(Parameters query) {
        return query.text("what").map(UserRoutes::area);
    }

    private static String of(Optional<Area> area, Parameters query) {
        String of = query.text("of").orElse("");
        if (area.equals(Optional.of(Area.KEY)) && of.startsWith("/_") && !of.startsWith(SiteKeys.COPIES)) {
            throw new IllegalArgumentException(
                    "keys that start with /_ are those of locks, elections and the like: name "
                            + "what it is, such as lock " + of.substring(of.lastIndexOf('/') + 1));
        }
        return of;
    }

    private static Area area(String word) {
        return Arrays.stream(Area.values())
                .filter(each -> each.word().equals(word.toLowerCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("what must be one of "
                        + String.join(
                                ", ",
                                Arrays.stream(Area.values()).map(Area::word).toList()) + ", not '"
                        + word + "'"));
    }

    static Answer newToken(ClusterStore store, Parameters query) throws InterruptedException {
        String name = query.required("name");
        query.refuseOthers();
        Token token = StoreRoutes.await(store.users().newToken(name, 0));
        return Answer.json(200, object().put("name", name).put("id", token.id()).put("token", token.text()));
    }

    Answer revokeToken(ClusterStore store, Parameters query) throws InterruptedException {
        String id = query.required("id");
        query.refuseOthers();
        logins.forget(id);
        return StoreRoutes.await(store.users().revokeToken(id)) ? done("id", id) : missing("token", id);
    }

    private static Answer missing(String what, String name) {
        return Answer.json(
                404,
                object().put("error", "there is no " + what + " '" + name + "'")
                        .put("outcome", "not_done")
                        .put("reason", "unknown_" + what));
    }

    private static Answer done(String name, String value) {
        return Answer.json(200, object().put(name, value));
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
