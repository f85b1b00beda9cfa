import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.dubbo.config.ApplicationConfig;
import org.apache.dubbo.config.ProtocolConfig;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.RegistryConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;
import org.apache.dubbo.rpc.RpcException;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/** A provider and a consumer of Dubbo. The only provider is replaced, and the next one killed. */
public final class Main {
    public interface Orders {
        String servedBy();
    }

    private Main() {}

    public static void main(String[] arguments) throws Exception {
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
        System.setProperty("dubbo.application.logger", "slf4j");
        Checks.run("dubbo", arguments, Main::run);
    }

    private static void run(Checks checks) throws Exception {
        System.setProperty("user.home", checks.folder.toString()); // for Dubbo's caches
        copyClasses(checks.folder);
        ZooKeeper observer = new ZooKeeper(checks.servers, 30_000, event -> {});
        Process first = provider(checks, "first");
        checks.soon(
                "the provider registers", 1, () -> providers(observer, checks).size());
        String name = providers(observer, checks).get(0);
        checks.check("the name of its znode has more than 4,200 characters", name.length() > 4_200);
        checks.check(
                "and is its address",
                URLDecoder.decode(name, StandardCharsets.UTF_8).startsWith("dubbo://"));

        ReferenceConfig<Orders> reference = new ReferenceConfig<>();
        reference.setInterface(Orders.class);
        reference.setCheck(false);
        bootstrap("shop", checks.servers, checks.root).reference(reference).start();
        Orders orders = reference.get();
        checks.soon("the consumer calls it", "first", () -> call(orders));

        first.destroy();
        checks.soon("a provider that stops is gone", List.of(), () -> providers(observer, checks));
        first.waitFor();
        Process second = provider(checks, "second");
        checks.soon("the consumer finds the next one, at another port", "second", () -> call(orders));

        second.destroyForcibly();
        checks.soon("a provider that is killed goes with its session", List.of(), () -> providers(observer, checks));
        observer.close();
    }

    /** The provider finds them there. */
    private static void copyClasses(Path folder) throws Exception {
        Path classes = Path.of(
                Main.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        try (Stream<Path> files = Files.list(classes)) {
            for (Path file : files.toList()) {
                Files.copy(file, folder.resolve(file.getFileName()));
            }
        }
    }

    private static Process provider(Checks checks, String name) throws Exception {
        List<String> options =
                List.of("-Duser.home=" + checks.folder.resolve(name), "-Ddubbo.application.logger=slf4j");
        String port = Integer.toString(Checks.freePort());
        return checks.start(name, options, "Main$Provider", checks.servers, checks.root, name, port);
    }

    private static List<String> providers(ZooKeeper observer, Checks checks) throws Exception {
        try {
            return observer.getChildren(checks.root + "/Main%24Orders/providers", false);
        } catch (KeeperException.NoNodeException e) {
            return List.of();
        } catch (KeeperException.ConnectionLossException e) {
            throw new IOException(e);
        }
    }

    private static String call(Orders orders) {
        try {
            return orders.servedBy();
        } catch (RpcException e) {
            return e.toString();
        }
    }

    private static DubboBootstrap bootstrap(String name, String servers, String root) {
        ApplicationConfig application = new ApplicationConfig(name + "-" + root.substring(1));
        application.setQosEnable(false);
        RegistryConfig registry = new RegistryConfig("zookeeper://" + servers.replaceFirst(",", "?backup="));
        registry.setGroup(root.substring(1));
        registry.setSession(10_000);
        return DubboBootstrap.getInstance().application(application).registry(registry);
    }

    /** Takes the servers, the root, its name and its port. */
    public static final class Provider {
        public static void main(String[] arguments) {
            ServiceConfig<Orders> service = new ServiceConfig<>();
            service.setInterface(Orders.class);
            service.setRef(() -> arguments[2]);
            // Parameters go into the name of the znode, as the names of all methods do.
            service.setParameters(new HashMap<>(Map.of("description", "x".repeat(4_200))));
            bootstrap("orders", arguments[0], arguments[1])
                    .protocol(new ProtocolConfig("dubbo", Integer.parseInt(arguments[3])))
                    .service(service)
                    .start()
                    .await();
        }
    }
}
