// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package hostapi

import (
	"os"
	"strconv"
	"time"
)

// healthCheckSetting is a time in seconds that client-go reads from the environment whenever it creates a transport.
type healthCheckSetting struct {
	variable         string
	upstream, faster int
}

// client-go pings an HTTP/2 connection after the first time without a frame, and closes it if the second passes without a reply.
// The faster times add up to less than the timeout of an access review, so that a review is repeated instead of failing. Most of
// that is left for the reply, so that a slow kube-apiserver keeps its connections.
func healthCheckSettings() []healthCheckSetting {
	return []healthCheckSetting{
		{variable: "HTTP2_READ_IDLE_TIMEOUT_SECONDS", upstream: 30, faster: 2},
		{variable: "HTTP2_PING_TIMEOUT_SECONDS", upstream: 15, faster: 6},
	}
}

// ShortenHealthCheck makes the process leave a frozen kube-apiserver sooner, unless the user has chosen the times. It must run before
// any client exists. Only the environment also reaches the clients that k8s.io/apiserver creates.
func ShortenHealthCheck() error {
	for _, setting := range healthCheckSettings() {
		if os.Getenv(setting.variable) != "" {
			continue
		}
		if err := os.Setenv(setting.variable, strconv.Itoa(setting.faster)); err != nil {
			return err
		}
	}
	return nil
}

// HealthCheckDuration returns how long client-go keeps using a connection on which nothing arrives.
func HealthCheckDuration() (total time.Duration) {
	for _, setting := range healthCheckSettings() {
		total += setting.inEffect()
	}
	return total
}

func (s healthCheckSetting) inEffect() time.Duration {
	seconds, err := strconv.Atoi(os.Getenv(s.variable))
	if err != nil || seconds <= 0 {
		seconds = s.upstream
	}
	return time.Duration(seconds) * time.Second
}
