// EKS, ECR and RDS in the default VPC, and the app of Pulumi.prod.yaml on them. It has run only with mocks.
// Log Docker in to ECR, and run: pulumi config set --secret databasePassword
import * as aws from "@pulumi/aws";
import * as eks from "@pulumi/eks";
import * as pulumi from "@pulumi/pulumi";
import { deploy } from "quorum/stack";

const password = new pulumi.Config().requireSecret("databasePassword");
const vpc = aws.ec2.getVpcOutput({ default: true });

const cluster = new eks.Cluster("shop", {
  instanceType: "t3.medium",
  useDefaultVpcCni: false,
  vpcCniOptions: { enableNetworkPolicy: true },
});

// quorum pushes the build `web` to REGISTRY/quorum/web.
const repository = new aws.ecr.Repository("web", { name: "quorum/web" });

const fromNodes = new aws.ec2.SecurityGroup("database", {
  vpcId: vpc.id,
  ingress: [{ protocol: "tcp", fromPort: 5432, toPort: 5432, securityGroups: [cluster.nodeSecurityGroupId] }],
});

const database = new aws.rds.Instance(
  "shop",
  {
    engine: "postgres",
    instanceClass: "db.t4g.micro",
    allocatedStorage: 20,
    storageEncrypted: true,
    backupRetentionPeriod: 7,
    finalSnapshotIdentifier: "shop-final",
    dbName: "shop",
    username: "shop",
    password,
    vpcSecurityGroupIds: [fromNodes.id],
  },
  { protect: true },
);

export = () =>
  deploy({
    config: {
      controlPlane: { kubeconfig: cluster.kubeconfigJson },
      images: { registry: repository.repositoryUrl.apply((url) => url.split("/")[0]) },
      services: { web: { outbound: [{ subnet: vpc.cidrBlock, port: database.port }] } },
    },
    // Unlike config, these variables follow the database in a rollback too.
    services: {
      web: {
        env: { PGHOST: database.address, PGUSER: database.username, PGDATABASE: database.dbName },
        secrets: { env: { PGPASSWORD: password } },
      },
    },
    // The kubeconfig exists before the nodes do.
    dependsOn: [cluster],
  });
