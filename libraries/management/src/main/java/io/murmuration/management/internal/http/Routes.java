package io.murmuration.management.internal.http;

import static io.murmuration.management.internal.http.Rights.ACTIVE_DOCUMENT;
import static io.murmuration.management.internal.http.Rights.BY_HANDLER;
import static io.murmuration.management.internal.http.Rights.BY_STORE;
import static io.murmuration.management.internal.http.Rights.DOCUMENT;
import static io.murmuration.management.internal.http.Rights.ELECTION;
import static io.murmuration.management.internal.http.Rights.EVENT;
import static io.murmuration.management.internal.http.Rights.EVERYBODY;
import static io.murmuration.management.internal.http.Rights.MEMBERS;
import static io.murmuration.management.internal.http.Rights.ROLLOUTS;
import static io.murmuration.management.internal.http.Rights.ROLLOUTS_AND_DOCUMENTS;
import static io.murmuration.management.internal.http.Rights.SERVICE;
import static io.murmuration.management.internal.http.Rights.USER;
import static io.murmuration.management.internal.http.Rights.WORKER;
import static io.murmuration.management.internal.http.Route.Kind.ENTRIES;
import static io.murmuration.management.internal.http.Route.Kind.LARGE;
import static io.murmuration.management.internal.http.Route.Kind.LEAVE;
import static io.murmuration.management.internal.http.Route.Kind.MEMBER;
import static io.murmuration.management.internal.http.Route.Kind.NODE;
import static io.murmuration.management.internal.http.Route.Kind.SMALL;

import io.murmuration.management.internal.http.Route.Kind;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The routes of the endpoint. HEAD uses the route of GET. */
final class Routes {

    private final Map<String, Map<String, Route>> byPath = new TreeMap<>();

    Routes(ManagedNode node, NodeRoutes own, ConsoleFeed console, Logins logins, StoreRequests store) {
        ofNode(node, own, new BackupRoute(node, store.threads()));
        ofTopics(new TopicRoutes(node), new AnswerRoutes(node));
        ofConsole(console, new ConsolePages());
        ofStore(new WatchRoutes(store));
        ofRecipes(new QueueRoutes(), new BarrierRoutes(), new EntityRoutes(node));
        ofNumbers();
        ofLocalState(new LocalStateRoutes(node));
        ofDurableTopics(new DurableTopicRoutes(console.stalls()));
        ofUsers(new UserRoutes(logins));
        ofGroup(new RaftRoutes(node));
    }

    private void ofNode(ManagedNode node, NodeRoutes own, BackupRoute backup) {
        answer("GET", "/health/live", NODE, EVERYBODY, own::live);
        answer("GET", "/health/ready", NODE, EVERYBODY, own::ready);
        answer("GET", "/metrics", NODE, USER, own::metrics);
        answer("GET", "/stats", NODE, USER, own::stats);
        answer("DELETE", "/members", NODE, MEMBERS, own::remove);
        answer("GET", "/members", NODE, USER, own::members);
        events("/members/events", USER, node::listen);
        answer("GET", "/rtt", MEMBER, USER, new RttRoute(node)::measure);
        answer("POST", "/leave", LEAVE, MEMBERS, own::leave);
        answer("PUT", "/tags", MEMBER, MEMBERS, own::tags);
        answer("GET", "/backup", MEMBER, BY_STORE, backup::send);
    }

    private void ofTopics(TopicRoutes topics, AnswerRoutes answers) {
        follow("GET", "/events", EVENT, topics::follow);
        answer("POST", "/events", MEMBER, EVENT, topics::publish);
        follow("POST", "/queries", EVENT, topics::query);
        answer("POST", "/queries/answer", MEMBER, EVENT, answers::answer);
        follow("POST", "/queries/serve", EVENT, answers::serve);
    }

    private void ofLocalState(LocalStateRoutes local) {
        answer("GET", "/caches", NODE, USER, local::caches);
        answer("GET", "/events/topics", NODE, USER, local::topics);
        answer("GET", "/shared", NODE, USER, local::shared);
    }

    private void ofDurableTopics(DurableTopicRoutes topics) {
        store("GET", "/topics", LARGE, BY_STORE, topics::list);
        store("POST", "/topics/skip", SMALL, BY_STORE, DurableTopicRoutes::skip);
    }

    private void ofConsole(ConsoleFeed console, ConsolePages pages) {
        answer("GET", "/", NODE, EVERYBODY, ConsolePages::redirect);
        for (String path : ConsolePages.PATHS) {
            answer("GET", path, NODE, EVERYBODY, pages::send);
        }
        events("/console/events", USER, console::tell);
        answer("GET", "/console/history", NODE, USER, request -> Answer.json(200, console.history()));
        answer("GET", "/console/trends", NODE, USER, request -> Answer.json(200, console.trends()));
        answer("GET", "/status", NODE, USER, request -> Answer.json(200, console.headline()));
        answer("GET", "/console/now", NODE, USER, request -> Answer.json(200, console.headline()));
    }

    private void ofStore(WatchRoutes watches) {
        store("GET", "/kv", ENTRIES, BY_STORE, StoreRoutes::get);
        store("PUT", "/kv", ENTRIES, BY_STORE, StoreRoutes::put);
        store("DELETE", "/kv", ENTRIES, BY_STORE, StoreRoutes::delete);
        store("GET", "/kv/children", LARGE, BY_STORE, StoreRoutes::children);
        store("POST", "/kv/compact", SMALL, BY_STORE, StoreRoutes::compact);
        store("DELETE", "/kv/counters", SMALL, BY_STORE, StoreRoutes::deleteCounters);
        store("GET", "/kv/status", SMALL, BY_STORE, StoreRoutes::status);
        store("POST", "/kv/txn", SMALL, BY_STORE, StoreRoutes::commit);
        watch("GET", "/kv/watch", BY_STORE, WatchRoutes::keys);
        store("POST", "/zookeeper/import", SMALL, BY_STORE, StoreRoutes::importZnodes);
        store("GET", "/leases", LARGE, BY_STORE, StoreRoutes::leases);
        store("POST", "/leases", SMALL, BY_STORE, StoreRoutes::grant);
        store("DELETE", "/leases", SMALL, BY_STORE, StoreRoutes::revoke);
        store("POST", "/leases/keep-alive", SMALL, BY_STORE, StoreRoutes::keepAlive);

        store("GET", "/config", ENTRIES, BY_STORE, ConfigRoutes::get);
        store("POST", "/config", SMALL, BY_HANDLER, ConfigRoutes::publish);
        store("GET", "/config/diff", LARGE, DOCUMENT, ConfigRoutes::diff);
        store("GET", "/config/history", SMALL, BY_STORE, ConfigRoutes::history);
        store("GET", "/config/rollouts", LARGE, ROLLOUTS, RolloutRoutes::list);
        store("POST", "/config/rollouts", SMALL, ROLLOUTS_AND_DOCUMENTS, RolloutRoutes::start);
        store("PUT", "/config/rollouts", SMALL, ROLLOUTS_AND_DOCUMENTS, RolloutRoutes::retarget);
        store("DELETE", "/config/rollouts", SMALL, ROLLOUTS_AND_DOCUMENTS, RolloutRoutes::abort);
        store("POST", "/config/rollouts/promote", SMALL, ROLLOUTS_AND_DOCUMENTS, RolloutRoutes::promote);
        watch("GET", "/config/watch", ACTIVE_DOCUMENT, watches::documents);

        store("GET", "/services", LARGE, SERVICE, ServiceRoutes::list);
        store("POST", "/services", SMALL, SERVICE, ServiceRoutes::register);
        store("PUT", "/services", SMALL, SERVICE, ServiceRoutes::report);
        store("DELETE", "/services", SMALL, SERVICE, ServiceRoutes::deregister);
        store("PUT", "/services/maintenance", SMALL, SERVICE, ServiceRoutes::beginMaintenance);
        store("DELETE", "/services/maintenance", SMALL, SERVICE, ServiceRoutes::endMaintenance);
        store("GET", "/services/prometheus", LARGE, Rights.SERVICES, PrometheusRoute::targets);
        watch("GET", "/services/watch", SERVICE, watches::services);
        store("GET", "/sites", SMALL, BY_STORE, SiteRoutes::list);
    }

    private void ofRecipes(QueueRoutes queues, BarrierRoutes barriers, EntityRoutes entities) {
        store("GET", "/locks", LARGE, BY_STORE, LockRoutes::list);
        store("POST", "/locks", SMALL, BY_STORE, LockRoutes::acquire);
        store("DELETE", "/locks", SMALL, BY_STORE, LockRoutes::release);
        store("GET", "/locks/waits", LARGE, BY_STORE, LockRoutes::waits);
        store("GET", "/elections", LARGE, BY_STORE, ElectionRoutes::list);
        store("POST", "/elections", SMALL, BY_STORE, ElectionRoutes::campaign);
        store("PUT", "/elections", SMALL, BY_STORE, ElectionRoutes::proclaim);
        store("POST", "/elections/resign", SMALL, ELECTION, ElectionRoutes::resign);
        store("POST", "/singletons/hand-over", SMALL, WORKER, ElectionRoutes::handOver);
        store("GET", "/entities", LARGE, BY_STORE, entities::list);
        store("GET", "/entities/states", LARGE, BY_STORE, StoredEntityRoutes::states);
        store("GET", "/entities/state", LARGE, BY_STORE, StoredEntityRoutes::state);
        store("DELETE", "/entities/state", SMALL, BY_STORE, StoredEntityRoutes::delete);
        store("POST", "/entities/skip", SMALL, BY_STORE, StoredEntityRoutes::skip);
        store("GET", "/entities/dead", LARGE, BY_STORE, StoredEntityRoutes::dead);
        store("POST", "/entities/dead", SMALL, BY_STORE, StoredEntityRoutes::retryDead);
        store("DELETE", "/entities/dead", SMALL, BY_STORE, StoredEntityRoutes::deleteDead);

        store("GET", "/queues", LARGE, BY_STORE, QueueRoutes::list);
        store("POST", "/queues", SMALL, BY_STORE, QueueRoutes::put);
        store("POST", "/queues/acknowledge", SMALL, BY_STORE, queues::acknowledge);
        store("GET", "/queues/dead", LARGE, BY_STORE, QueueRoutes::dead);
        store("POST", "/queues/dead", SMALL, BY_STORE, QueueRoutes::retryDead);
        store("DELETE", "/queues/dead", SMALL, BY_STORE, QueueRoutes::deleteDead);
        store("POST", "/queues/extend", SMALL, BY_STORE, queues::extend);
        store("POST", "/queues/retry", SMALL, BY_STORE, queues::retry);
        store("POST", "/queues/take", SMALL, BY_STORE, queues::take);

        watch("POST", "/barriers/enter", BY_STORE, barriers::enter);
        store("POST", "/barriers/leave", SMALL, BY_STORE, barriers::leave);
        watch("POST", "/barriers/wait", BY_STORE, BarrierRoutes::arrive);
        store("GET", "/latches", SMALL, BY_STORE, BarrierRoutes::left);
        store("POST", "/latches", SMALL, BY_STORE, BarrierRoutes::countDown);
        store("DELETE", "/latches", SMALL, BY_STORE, BarrierRoutes::reset);
        watch("GET", "/latches/wait", BY_STORE, BarrierRoutes::opened);

        store("GET", "/jobs", LARGE, BY_STORE, JobRoutes::list);
        store("DELETE", "/jobs", SMALL, BY_STORE, JobRoutes::reset);
    }

    private void ofNumbers() {
        store("GET", "/counters", SMALL, BY_STORE, NumberRoutes::getCounter);
        store("POST", "/counters", SMALL, BY_STORE, NumberRoutes::add);
        store("PUT", "/counters", SMALL, BY_STORE, NumberRoutes::setCounter);
        store("DELETE", "/counters", SMALL, BY_STORE, NumberRoutes::deleteCounter);
        store("GET", "/counters/list", LARGE, BY_STORE, NumberRoutes::listCounters);
        watch("GET", "/counters/watch", BY_STORE, NumberRoutes::watchCounter);
        store("GET", "/values", LARGE, BY_STORE, NumberRoutes::getValue);
        store("PUT", "/values", LARGE, BY_STORE, NumberRoutes::setValue);
        store("DELETE", "/values", LARGE, BY_STORE, NumberRoutes::deleteValue);
        watch("GET", "/values/watch", BY_STORE, NumberRoutes::watchValue);
        store("GET", "/ids", SMALL, BY_STORE, NumberRoutes::lastId);
        store("POST", "/ids", SMALL, BY_STORE, NumberRoutes::takeIds);
        store("PUT", "/ids", SMALL, BY_STORE, NumberRoutes::skipIds);
        store("DELETE", "/ids", SMALL, BY_STORE, NumberRoutes::deleteIds);
        watch("GET", "/ids/watch", BY_STORE, NumberRoutes::watchIds);
        store("GET", "/limits", SMALL, USER, NumberRoutes::limits);
        store("POST", "/limits", SMALL, BY_STORE, NumberRoutes::takePermits);
    }

    private void ofUsers(UserRoutes users) {
        store("GET", "/login", SMALL, USER, UserRoutes::whoAmI);
        store("POST", "/login", SMALL, EVERYBODY, users::login);
        store("DELETE", "/login", SMALL, USER, users::logout);
        store("GET", "/roles", LARGE, BY_STORE, UserRoutes::roles);
        store("POST", "/roles", SMALL, BY_STORE, UserRoutes::allow);
        store("DELETE", "/roles", SMALL, BY_STORE, UserRoutes::disallow);
        store("GET", "/users", LARGE, BY_STORE, UserRoutes::users);
        store("POST", "/users", SMALL, BY_STORE, UserRoutes::grant);
        store("DELETE", "/users", SMALL, BY_STORE, UserRoutes::revoke);
        store("POST", "/users/password", SMALL, EVERYBODY, users::changePassword);
        store("PUT", "/users/password", SMALL, BY_STORE, UserRoutes::setPassword);
        store("POST", "/users/tokens", SMALL, BY_STORE, UserRoutes::newToken);
        store("DELETE", "/users/tokens", SMALL, BY_STORE, users::revokeToken);
    }

    private void ofGroup(RaftRoutes raft) {
        store("GET", "/raft", SMALL, BY_STORE, raft::status);
        store("POST", "/raft/add", SMALL, BY_STORE, RaftRoutes::add);
        store("POST", "/raft/decommission", SMALL, BY_STORE, RaftRoutes::decommission);
        store("POST", "/raft/promote", SMALL, BY_STORE, RaftRoutes::promote);
        store("POST", "/raft/recover", SMALL, BY_HANDLER, RaftRoutes::recover);
        store("POST", "/raft/remove", SMALL, BY_STORE, RaftRoutes::remove);
        store("POST", "/raft/transfer", SMALL, BY_STORE, RaftRoutes::transfer);
        store("GET", "/raft/quiet", SMALL, BY_STORE, RaftRoutes::quiet);
        store("POST", "/raft/quiet/end", SMALL, BY_STORE, RaftRoutes::endQuiet);
        store("GET", "/raft/autopilot", SMALL, BY_STORE, RaftRoutes::autopilot);
        store("POST", "/raft/autopilot/pause", SMALL, BY_STORE, RaftRoutes::pauseAutopilot);
        store("POST", "/raft/autopilot/resume", SMALL, BY_STORE, RaftRoutes::resumeAutopilot);
    }

    private void add(String method, String path, Kind kind, Rights rights, Route.Handler handler) {
        byPath.computeIfAbsent(path, none -> new LinkedHashMap<>()).put(method, new Route(path, kind, rights, handler));
    }

    private void answer(String method, String path, Kind kind, Rights rights, Route.OfNode handler) {
        add(method, path, kind, rights, handler);
    }

    private void events(String path, Rights rights, Route.EventsOfNode handler) {
        add("GET", path, NODE, rights, handler);
    }

    private void follow(String method, String path, Rights rights, Route.EventsOfMember handler) {
        add(method, path, MEMBER, rights, handler);
    }

    private void store(String method, String path, Kind kind, Rights rights, Route.OfStore handler) {
        add(method, path, kind, rights, handler);
    }

    private void watch(String method, String path, Rights rights, Route.EventsOfStore handler) {
        add(method, path, SMALL, rights, handler);
    }

    Set<String> paths() {
        return byPath.keySet();
    }

    /** Returns the methods of a path; empty if there is no such path. */
    Set<String> methods(String path) {
        return byPath.getOrDefault(path, Map.of()).keySet();
    }

    @Nullable
    Route find(String path, String method) {
        return byPath.getOrDefault(path, Map.of()).get(method);
    }

    /** Returns whether a request needs no sender. */
    boolean isOpen(String path, String method) {
        Route route = find(path, method);
        if (route != null) {
            return route.rights().isOpen();
        }
        Collection<Route> others = byPath.getOrDefault(path, Map.of()).values();
        return others.isEmpty()
                ? path.startsWith("/health/")
                : others.stream().allMatch(other -> other.rights().isOpen());
    }
}
