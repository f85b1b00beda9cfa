package io.murmuration.spring;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import io.murmuration.arbiter.jdbc.ArbiterDataSource;
import io.murmuration.consensus.internal.arbiter.Arbiters;
import io.murmuration.membership.SettingsReader;
import javax.sql.DataSource;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.NamedBeanHolder;
import org.springframework.util.ClassUtils;

/** Gives the application's data source to a node whose arbiter is {@code datasource}. */
final class DataSourceHandover {

    static final String BEAN = "murmurationDataSourceHandover";

    private static final String URL = "murmuration.consensus.arbiter.url";

    DataSourceHandover(ActorSystem<?> system, ConfigurableListableBeanFactory beans) {
        Config config = system.settings().config();
        // Without the module, the node says what to add.
        if (config.hasPath(URL)
                && SettingsReader.of(config).text(URL).equals(Arbiters.DATA_SOURCE)
                && ClassUtils.isPresent(
                        "io.murmuration.arbiter.jdbc.ArbiterDataSource", DataSourceHandover.class.getClassLoader())) {
            NamedBeanHolder<DataSource> source = dataSource(beans);
            // The node writes its last backup before the pool closes.
            beans.registerDependentBean(source.getBeanName(), BEAN);
            ArbiterDataSource.set(system, source.getBeanInstance());
        }
    }

    private static NamedBeanHolder<DataSource> dataSource(ConfigurableListableBeanFactory beans) {
        try {
            return beans.resolveNamedBean(DataSource.class);
        } catch (NoSuchBeanDefinitionException e) {
            throw new StartException(
                    URL + " = datasource needs one bean of type DataSource, or one that is primary:"
                            + " define it, or give a JDBC URL",
                    "",
                    e);
        }
    }
}
