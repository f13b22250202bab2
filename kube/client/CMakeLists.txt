konductor_library(kube_client
  SOURCES
    answer_limit.cpp
    concurrency_limit.cpp
    election_record.cpp
    elector.cpp
    pacer.cpp
    paged_list.cpp
    proxy_outage.cpp
    restore_signs.cpp
    retry.cpp
    transient_refusals.cpp
    watch_machine.cpp
  HEADERS
    answer_limit.hpp
    clock.hpp
    concurrency_limit.hpp
    election_record.hpp
    elector.hpp
    exact_time.hpp
    pacer.hpp
    paged_list.hpp
    proxy_outage.hpp
    restore_signs.hpp
    retry.hpp
    store.hpp
    transient_refusals.hpp
    view_event.hpp
    watch_machine.hpp
  LINK konductor::kube_values
  LINK_PRIVATE nlohmann_json::nlohmann_json
  PRECOMPILED_BY kube_values)
