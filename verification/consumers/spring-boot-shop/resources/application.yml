murmuration:
  host: ${POD_IP}
  security.keys: ${SHOP_KEYS}
  membership:
    bind.port: ${GOSSIP_PORT:7100}
    seeds: shop-headless.test:${GOSSIP_PORT:7100}
  consensus:
    transient: on
    backup.dir: ${SHOP_BACKUPS}
server.address: ${POD_IP}
spring.datasource.hikari.maximum-pool-size: 4
management.endpoint.health:
  probes.enabled: true
  show-details: always
  group.readiness.include: readinessState, murmuration
