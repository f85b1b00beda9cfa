spring:
  application.name: greeter
  config.import: "optional:murmuration:"
server:
  address: 127.0.0.1
  port: 0
murmuration:
  membership:
    cluster-name: reports
    name: ${NODE:alone}
    bind.port: ${PORT:0}
    seeds: ${SEEDS:}
  consensus:
    expect: ${EXPECT:1}
    storage: memory
