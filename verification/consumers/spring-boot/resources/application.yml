murmuration:
  membership:
    cluster-name: reports
    name: ${NODE:alone}
    bind.port: ${PORT:0}
    seeds: ${SEEDS:}
  consensus:
    expect: ${EXPECT:1}
    storage: memory
