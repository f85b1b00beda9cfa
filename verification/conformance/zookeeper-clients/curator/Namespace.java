import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;

/** A namespace is a container that Curator makes once. It outlasts seconds without children. */
final class Namespace implements Kit.Case {
    @Override
    public void run(Kit kit) throws Exception {
        CuratorFramework client = kit.client();
        int lost = 0;
        for (int i = 0; i < 3; i++) {
            CuratorFramework shop = client.usingNamespace(kit.root.substring(1) + "/shop" + i);
            shop.create().withMode(CreateMode.EPHEMERAL).forPath("/busy");
            shop.delete().forPath("/busy");
            Thread.sleep(2_000);
            try {
                shop.create().withMode(CreateMode.EPHEMERAL).forPath("/busy");
            } catch (KeeperException.NoNodeException e) {
                lost++;
            }
        }
        // ZooKeeper looks at its containers once a minute, which can hit one of the three.
        kit.check("it is still there after two seconds: lost " + lost + " of 3", lost <= 1);
    }
}
