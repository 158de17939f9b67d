apiVersion: v2
name: mq
version: 1.0.0
description: A StatefulSet of RabbitMQ that can take the traits of published charts. ../charts.py has the values.
