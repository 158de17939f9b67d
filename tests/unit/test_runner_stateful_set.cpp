#include "base/units.hpp"
#include "runner/kubernetes_json.hpp"
#include "runner/stateful_set_reading.hpp"
#include "support/catch.hpp"

#include <nlohmann/json.hpp>

using namespace rmqha;
using namespace std::chrono_literals;

TEST_CASE("a StatefulSet is read with its pods, claims and Services", "[runner]")
{
    using State = runner::SetMember::State;
    runner::SetListing const listing{
        .set = R"({"metadata": {"name": "mq", "managedFields": [
            {"manager": "helm", "operation": "Apply", "fieldsV1": {"f:spec": {"f:selector": {}}}},
            {"manager": "scaler", "operation": "Apply", "fieldsV1": {"f:spec": {"f:replicas": {}}}}],
            "ownerReferences": [{"kind": "RabbitmqCluster", "name": "shop"}]},
            "spec": {"persistentVolumeClaimRetentionPolicy": {"whenScaled": "Delete"},
            "replicas": 2, "ordinals": {"start": 1}, "selector": {"matchLabels": {"app": "mq"}},
            "volumeClaimTemplates": [{"metadata": {"name": "logs"}}, {"metadata": {"name": "data"}}],
            "template": {"metadata": {"labels": {"app": "mq"}}, "spec": {"containers": [{"name": "c",
            "readinessProbe": {"tcpSocket": {"port": "amqp"}}, "volumeMounts": [{"name": "data", "mountPath": "/d"}]}]}}}})",
        .pods = R"({"items": [
            {"kind": "Pod", "metadata": {"name": "mq-1", "deletionTimestamp": "2026-01-01T01:00:00Z",
             "deletionGracePeriodSeconds": 3600}},
            {"kind": "Pod", "metadata": {"name": "mq-2"}, "status": {"conditions": [{"reason": "Unschedulable", "message": "full"}]}},
            {"kind": "Pod", "metadata": {"name": "mq-backup-0"}}]})",
        .others = R"({"items": [
            {"kind": "PersistentVolumeClaim", "metadata": {"name": "logs-mq-2", "creationTimestamp": "2026-01-01T00:00:00Z"}},
            {"kind": "PersistentVolumeClaim", "metadata": {"name": "data-mq-0", "creationTimestamp": "2026-01-01T00:00:00Z"}},
            {"kind": "Service", "metadata": {"name": "data-mq-2", "creationTimestamp": "2026-01-01T00:00:00Z"}},
            {"kind": "Service", "metadata": {"name": "mq"}, "spec": {"selector": {"app": "mq"}}},
            {"kind": "Service", "metadata": {"name": "nodes"}, "spec": {"clusterIP": "None", "selector": {"app": "mq"}}},
            {"kind": "Service", "metadata": {"name": "web"}, "spec": {"selector": {"app": "web"}}}]})",
        .now = base::parse_time("2026-01-01T00:05:00Z").value_or(std::chrono::system_clock::time_point{})};
    auto const set = read_stateful_set(listing, {.container = "", .data = "/d/rabbit@mq-0"});
    CHECK(runner::selector_of(listing.set) == "app=mq");
    CHECK((set.is_ordered && set.readiness_needs_peers && !set.hook_needs_peers && !set.wants(0) && set.wants(2)));
    CHECK(set.operator_cluster == "shop");
    CHECK((set.applier == "helm" && set.deletes_claims));
    CHECK(set.members.size() == 3);
    CHECK((set.member("mq-0").state == State::absent && set.member("mq-0").claim_age == 5min));
    CHECK((set.member("mq-1").state == State::terminating && set.member("mq-1").terminating_for == 5min));
    CHECK(set.member("mq-2").blocked_by == "it cannot be scheduled: full");
    CHECK(!set.member("mq-2").claim_age);
    CHECK(set.member("mq-7").claim == "data-mq-7");
    REQUIRE(set.services.size() == 1);
    CHECK(set.services[0].name == "mq");
}

TEST_CASE("the Operator's startup probe is known in both its spellings", "[runner]")
{
    auto const probe =
        GENERATE(as<std::string>{}, R"({"httpGet": {"path": "/api/health/checks/reached-target-cluster-size"}})",
                 R"({"exec": {"command": ["rabbitmqctl", "eval", "rabbit_nodes:reached_target_cluster_size()."]}})");
    auto const set = runner::read_stateful_set(
        {.set = R"({"spec": {"template": {"spec": {"containers": [{"name": "c", "startupProbe": )" + probe + "}]}}}}",
         .pods = "",
         .others = "",
         .now = {}},
        {});
    CHECK((set.startup_needs_all && set.readiness_needs_peers));
}

TEST_CASE("a quantity is read as Kubernetes specifies it", "[runner]")
{
    auto const bytes = [](char const* text) { return runner::quantity_at({{"memory", text}}, "/memory").value_or(0); };
    CHECK(bytes("2899102924800m") == 2'899'102'925);
    CHECK(bytes("2.7Gi") == 2'899'102'925);
    CHECK(bytes("129e6") == bytes("129M"));
    CHECK(bytes("1E") == bytes("1E18"));
    CHECK(bytes("2GB") + bytes("-1") + bytes("") + bytes("nan") == 0);
}
